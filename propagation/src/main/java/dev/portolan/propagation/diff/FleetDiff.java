package dev.portolan.propagation.diff;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Optional;

/**
 * The changes in the members that applying some manifests would cause.
 *
 * @param notes sentences about changes that would fail, wait or are not shown
 */
public record FleetDiff(List<CopyChange> copies, List<Move> moves, List<String> notes) {
    /** The path of the API at which a control node computes it. */
    public static final String PATH = "/portolan/v1/diff";

    public FleetDiff {
        copies = List.copyOf(copies);
        moves = List.copyOf(moves);
        notes = List.copyOf(notes);
    }

    /**
     * The same change to the copies of one object in one or more members.
     *
     * @param object the kind and name, such as {@code Deployment shop/web}
     * @param before empty if the copy would be created
     * @param after empty if the member would no longer get the object
     */
    public record CopyChange(
            String object,
            List<ClusterName> members,
            Optional<Document> before,
            Optional<Document> after) {
        public CopyChange {
            members = List.copyOf(members);
        }
    }

    /**
     * A change of a workload's shares.
     *
     * @param unplaced the replicas that would fit nowhere
     */
    public record Move(
            String object,
            List<ClusterReplicas> before,
            List<ClusterReplicas> after,
            int unplaced,
            String reason) {
        public Move {
            before = List.copyOf(before);
            after = List.copyOf(after);
        }
    }

    public boolean hasChanges() {
        return !copies.isEmpty() || !moves.isEmpty();
    }
}
