package dev.portolan.members.summary;

import static com.google.common.base.Preconditions.checkArgument;

import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The part of a {@link MemberInventory} that comes from the nodes. Immutable.
 *
 * @param releases their owners are the keys of pod groups
 * @param lacksReadyNode whether there are nodes, and none is Ready
 * @param problem the impossible value that makes the other fields meaningless, or empty
 */
public record NodeSummary(
        List<NodeShape> shapes,
        List<NodePool> pools,
        ResourceVector allocatable,
        Optional<DeviceCatalog> devices,
        List<MemberInventory.Release> releases,
        boolean lacksReadyNode,
        String problem) {
    static final int MAX_RELEASES = 64;
    private static final int MAX_NODES = 100_000;

    /** The scheduler has a column for each name, for the nodes of all members. */
    private static final int MAX_RESOURCE_NAMES = 256;

    /** The length of a qualified name in Kubernetes: a domain, a slash and 63 characters. */
    private static final int MAX_NAME_LENGTH = 317;

    public static final NodeSummary EMPTY = invalid("");

    public NodeSummary {
        shapes = List.copyOf(shapes);
        pools = List.copyOf(pools);
        // An all-zero vector is omitted from the JSON, so it arrives as null.
        allocatable = allocatable == null ? ResourceVector.ZERO : allocatable;
        releases = List.copyOf(releases);
        Set<String> names = new HashSet<>(allocatable.extended().keySet());
        shapes.forEach(shape -> names.addAll(shape.allocatable().extended().keySet()));
        for (MemberInventory.Release release : releases) {
            names.addAll(release.free().extended().keySet());
            names.addAll(release.afterwards().extended().keySet());
        }
        checkArgument(
                names.size() <= MAX_RESOURCE_NAMES
                        && names.stream().allMatch(name -> name.length() <= MAX_NAME_LENGTH),
                "the nodes have more than %s extended resources, or one with more than %s"
                        + " characters",
                MAX_RESOURCE_NAMES,
                MAX_NAME_LENGTH);
    }

    static NodeSummary invalid(String problem) {
        return new NodeSummary(
                List.of(),
                List.of(),
                ResourceVector.ZERO,
                Optional.empty(),
                List.of(),
                /* lacksReadyNode= */ false,
                problem);
    }

    /** Throws an {@link IllegalArgumentException} if the collector cannot have made the summary. */
    void validate() {
        checkArgument(
                pools.size() <= NodePools.MAX_POOLS
                        && shapes.size() <= CapacityHistogram.MAX_SHAPES + pools.size()
                        && releases.size() <= MAX_RELEASES,
                "it has too many node pools, shapes or releases");
        checkArgument(
                shapes.stream().mapToLong(NodeShape::count).sum() <= MAX_NODES,
                "it has more than %s nodes",
                MAX_NODES);
        checkArgument(
                pools.stream().allMatch(NodePools::isWithinLimits),
                "a node pool has too many labels");
        checkArgument(
                devices.map(DeviceSummary::isWithinLimits).orElse(true), "it has too many devices");
        ResourceVector total = ResourceVector.ZERO;
        for (NodeShape shape : shapes) {
            checkArgument(
                    shape.pool() >= 0 && shape.pool() < pools.size(),
                    "the node pool %s does not exist",
                    shape.pool());
            checkArgument(
                    shape.free()
                            .max(ResourceVector.ZERO)
                            .min(shape.allocatable())
                            .equals(shape.free()),
                    "nodes with %s cannot have %s free",
                    shape.allocatable().toResourceList(),
                    shape.free().toResourceList());
            total = total.plus(shape.allocatable().times(shape.count()));
        }
        checkArgument(
                total.max(allocatable).equals(allocatable),
                "the nodes have more than their total of %s",
                allocatable.toResourceList());
    }
}
