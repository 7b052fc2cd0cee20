package dev.portolan.members.summary;

import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The capacity and capabilities of a member cluster. The components are those of {@code
 * MemberCluster.status}.
 *
 * @param foreign the resources requested by pods that this federation did not place
 * @param releases a bounded sample, which is not stored
 */
public record MemberInventory(
        String kubernetesVersion,
        Set<String> apis,
        List<NodeShape> nodeShapes,
        List<NodePool> nodePools,
        ResourceVector allocatable,
        ResourceVector foreign,
        List<MemberStorageClass> storage,
        PodAdmission admission,
        Optional<DeviceCatalog> devices,
        List<Release> releases) {
    /**
     * A schedulable node with terminating pods.
     *
     * @param afterwards its free resources once they have ended
     * @param owners their top-level owners
     */
    public record Release(ResourceVector free, ResourceVector afterwards, Set<ResourceKey> owners) {
        public Release {
            // An all-zero vector is omitted from the JSON, so it arrives as null.
            free = free == null ? ResourceVector.ZERO : free;
            afterwards = afterwards == null ? ResourceVector.ZERO : afterwards;
            owners = ImmutableCopy.of(owners);
        }
    }

    public MemberInventory {
        apis = ImmutableCopy.of(apis);
        nodeShapes = List.copyOf(nodeShapes);
        nodePools = List.copyOf(nodePools);
        storage = List.copyOf(storage);
        releases = List.copyOf(releases);
    }

    public MemberNodes nodes() {
        return new MemberNodes(nodeShapes, nodePools, allocatable);
    }

    /** The result of validating a collected inventory. */
    public sealed interface Validation {}

    public record Valid(MemberInventory inventory) implements Validation {}

    /** An inventory that was rejected for an impossible value, such as a negative quantity. */
    public record Quarantined(String reason) implements Validation {}
}
