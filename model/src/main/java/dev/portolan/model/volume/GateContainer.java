package dev.portolan.model.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.List;
import java.util.Optional;

/**
 * The init container that keeps a protected workload from starting in a member that may not write
 * its volumes. It exits when the node's volume agent admits the pod. The kubelet runs it again
 * whenever it recreates the pod's sandbox, so it also holds after a reboot and after the pod was
 * killed. It needs no network, volume or privilege, and meets the restricted Pod Security Standard.
 */
public final class GateContainer {
    public static final String NAME = "portolan-gate";
    public static final List<String> COMMAND = List.of("/opt/portolan/fence", "gate");

    private static final List<String> BUILT_IN_PATH =
            List.of("spec", "template", "spec", "initContainers");

    private static final Document TEMPLATE =
            Document.parse(
                    """
                    {"resources": {"requests": {"cpu": "10m", "memory": "16Mi"},
                                   "limits": {"cpu": "1", "memory": "32Mi"}},
                     "securityContext": {"runAsNonRoot": true, "runAsUser": 65532,
                                         "allowPrivilegeEscalation": false,
                                         "readOnlyRootFilesystem": true,
                                         "capabilities": {"drop": ["ALL"]},
                                         "seccompProfile": {"type": "RuntimeDefault"}}}
                    """);

    private GateContainer() {}

    /** Returns the container, as it stands in a pod's spec. */
    public static ObjectNode of(String image) {
        ObjectNode container = TEMPLATE.mutableCopy().put("name", NAME).put("image", image);
        COMMAND.forEach(container.putArray("command")::add);
        return container;
    }

    /**
     * Returns the field names that lead to a workload's init containers.
     *
     * @param custom the interpreter of a custom workload
     */
    public static List<String> pathIn(Optional<WorkloadInterpreter> custom) {
        return custom.flatMap(WorkloadInterpreter::initContainersPath).orElse(BUILT_IN_PATH);
    }

    /** Returns the workload with the gate as the first of its init containers. */
    public static Document addTo(
            Document workload, Optional<WorkloadInterpreter> custom, String image) {
        JsonNode pods =
                custom.flatMap(found -> ObjectFields.tryRead(workload, found::podTemplate))
                        .orElseGet(() -> workload.at("spec", "template"));
        ObjectNode gate = of(image);
        // A pod is Guaranteed only if the requests of all its containers equal their limits. The
        // resources of a container that has them add nothing to the pod's, since the gate runs
        // alone.
        JsonNode first = pods.at("/spec/containers/0");
        if (first.at("/resources/limits").has("cpu")
                && first.at("/resources/limits").has("memory")) {
            gate.set("resources", first.get("resources").deepCopy());
        }
        return workload.edit(root -> {
            var containers = root.withArray("/" + String.join("/", pathIn(custom)));
            containers.removeIf(container -> container.path("name").asText().equals(NAME));
            containers.insert(0, gate);
            if (custom.isEmpty()
                    && workload.kind().equals("Deployment")
                    && !workload.text("spec", "strategy", "type").equals("Recreate")) {
                // A surge pod on another node would wait at its gate for the old pod, which waits
                // for it.
                root.withObject("/spec/strategy/rollingUpdate")
                        .put("maxSurge", 0)
                        .put("maxUnavailable", 1);
            }
        });
    }

    /**
     * Returns true if the pod has the gate. An operator, or an admission webhook of the member, may
     * have put other init containers before it.
     */
    public static boolean isIn(Document pod) {
        return pod.items("spec", "initContainers").stream()
                .anyMatch(container -> container.path("name").asText().equals(NAME));
    }

    /** Returns true if the pod's status says that the gate has let it start. */
    public static boolean hasAdmitted(Document pod) {
        return pod.items("status", "initContainerStatuses").stream()
                .filter(status -> status.path("name").asText().equals(NAME))
                .anyMatch(status -> status.at("/state/terminated/exitCode").asInt(-1) == 0);
    }
}
