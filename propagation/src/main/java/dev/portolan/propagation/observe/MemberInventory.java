package dev.portolan.propagation.observe;

import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;

import java.util.List;
import java.util.Set;

/**
 * The capacity and capabilities of a member cluster. The components are those of {@code
 * MemberCluster.status}.
 *
 * @param foreign the resources requested by pods that this federation did not place
 */
public record MemberInventory(
        String kubernetesVersion,
        Set<String> apis,
        List<NodeShape> nodeShapes,
        List<NodePool> nodePools,
        ResourceVector allocatable,
        ResourceVector foreign,
        List<MemberStorageClass> storage) {
    public MemberInventory {
        apis = Set.copyOf(apis);
        nodeShapes = List.copyOf(nodeShapes);
        nodePools = List.copyOf(nodePools);
        storage = List.copyOf(storage);
    }

    /** The result of validating a collected inventory. */
    sealed interface Validation {}

    record Valid(MemberInventory inventory) implements Validation {}

    /** An inventory that was rejected for an impossible value, such as a negative quantity. */
    record Quarantined(String reason) implements Validation {}
}
