package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.patch.JsonEquality;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.RolloutHistory;

import java.util.List;

/** Computes the merge patch that turns a stored object into its translation. Pure. */
final class RepairPatch {
    private RepairPatch() {}

    /** Returns the patch, which is empty if nothing differs. */
    static ObjectNode between(Document stored, Document wanted) {
        ObjectNode from = ownedPart(stored);
        ObjectNode to = ownedPart(wanted);
        boolean isMember = wanted.kind().equals(MemberCluster.KIND);
        stored.annotations()
                .forEach((key, value) -> {
                    if (isMember
                            || key.startsWith("portolan.dev/")
                            || key.equals(RolloutHistory.DEPLOYMENT_REVISION)) {
                        to.withObject("/metadata/annotations").putIfAbsent(key, to.textNode(value));
                    }
                });
        if (isMember) {
            // A KubeFedCluster has no field for taints or topology, so operators set them here.
            stored.at("spec").forEachEntry(to.withObject("/spec")::putIfAbsent);
        }
        return difference(from, to);
    }

    private static ObjectNode ownedPart(Document object) {
        ObjectNode part = object.mutableCopy();
        part.remove(List.of("apiVersion", "status"));
        part.withObject("/metadata").retain("labels", "annotations", "ownerReferences");
        return part;
    }

    private static ObjectNode difference(ObjectNode from, ObjectNode to) {
        ObjectNode patch = to.objectNode();
        from.propertyStream()
                .filter(field -> !to.has(field.getKey()))
                .forEach(field -> patch.putNull(field.getKey()));
        to.forEachEntry((name, value) -> {
            if (!JsonEquality.equal(value, from.path(name))) {
                patch.set(
                        name,
                        from.get(name) instanceof ObjectNode before
                                        && value instanceof ObjectNode after
                                ? difference(before, after)
                                : value);
            }
        });
        return patch;
    }
}
