package dev.portolan.model.volume;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.util.List;

/**
 * The init container that keeps a protected workload from starting in a member that may not write
 * its volumes. It exits when the node's volume agent admits the pod. The kubelet runs it again
 * whenever it recreates the pod's sandbox, so it also holds after a reboot and after the pod was
 * killed. It needs no network, volume or privilege, and meets the restricted Pod Security Standard.
 */
public final class GateContainer {
    public static final String NAME = "portolan-gate";
    public static final List<String> COMMAND = List.of("/opt/portolan/fence", "gate");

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

    /** Returns the workload with the gate as the first init container of its pod template. */
    public static Document addTo(Document workload, String image) {
        ObjectNode gate = of(image);
        // A pod is Guaranteed only if the requests of all its containers equal their limits. The
        // resources of a container that has them add nothing to the pod's, since the gate runs
        // alone.
        JsonNode first = workload.at("spec", "template", "spec", "containers").path(0);
        if (first.at("/resources/limits").has("cpu")
                && first.at("/resources/limits").has("memory")) {
            gate.set("resources", first.get("resources").deepCopy());
        }
        return workload.edit(root -> {
            var containers = root.withObject("/spec/template/spec").withArray("/initContainers");
            containers.removeIf(container -> container.path("name").asText().equals(NAME));
            containers.insert(0, gate);
            if (workload.kind().equals("Deployment")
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
     * Returns true if the pod has the gate. An admission webhook of the member may have put other
     * init containers before it.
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
