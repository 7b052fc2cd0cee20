package dev.portolan.replication.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.replication.agent.GroupClaims;

import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The idle pod that makes the kubelet mount a group's claims after the workload has left the
 * member, or the claims restored from a CSI snapshot, so that the agent can save their content. Its
 * only container is a gate that is never admitted.
 */
public record HolderPod(String node, String image) {
    /** The start of the names of the pods and claims of trial restores. */
    public static final String TRIAL_PREFIX = "portolan-trial-";

    private static final String NAME_PREFIX = "portolan-holder-";
    private static final Pattern NAME =
            Pattern.compile(NAME_PREFIX + "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final String LABEL = "portolan.dev/volume-holder";

    static boolean is(Document pod) {
        return NAME.matcher(pod.name()).matches() && !GateContainer.isIn(pod);
    }

    static boolean isOfTrial(Document pod) {
        return pod.name().startsWith(TRIAL_PREFIX) && !GateContainer.isIn(pod);
    }

    ResourceKey key(GroupClaims group) {
        UUID digest = UUID.nameUUIDFromBytes((node + "/" + group.name()).getBytes(UTF_8));
        return new ResourceKey(ResourceType.PODS, group.name().namespace(), NAME_PREFIX + digest);
    }

    public Document manifest(GroupClaims group, Predicate<String> isBlock) {
        ObjectNode root = ObjectSkeleton.of("v1", "Pod", Namespace.NONE, key(group).name());
        root.withObject("/metadata/labels").put(LABEL, "true");
        ObjectNode spec = root.withObject("/spec");
        spec.put("nodeName", node).put("automountServiceAccountToken", false);
        spec.withArray("/tolerations").addObject().put("operator", "Exists");
        ObjectNode container = GateContainer.of(image);
        spec.withArray("/containers").add(container);
        for (int i = 0; i < group.claims().size(); i++) {
            spec.withArray("/volumes")
                    .addObject()
                    .put("name", "claim-" + i)
                    .putObject("persistentVolumeClaim")
                    .put("claimName", group.claims().get(i));
            if (isBlock.test(group.claims().get(i))) {
                container
                        .withArray("/volumeDevices")
                        .addObject()
                        .put("name", "claim-" + i)
                        .put("devicePath", "/claims/" + i);
            } else {
                container
                        .withArray("/volumeMounts")
                        .addObject()
                        .put("name", "claim-" + i)
                        .put("mountPath", "/claims/" + i)
                        .put("readOnly", true);
            }
        }
        return Document.wrap(root);
    }
}
