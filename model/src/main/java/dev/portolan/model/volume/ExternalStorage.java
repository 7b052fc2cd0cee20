package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Storage that makes volumes available in two members by itself. The agents copy no data: they
 * fence, and tell each other which volumes to mount.
 */
public sealed interface ExternalStorage permits CsiAddons, SharedStorage {
    /**
     * The condition that only applications on such storage have. Their workload may have pods only
     * on the primary, and none while it is True: even a pod that waits at its gate mounts the
     * volumes.
     */
    String SUSPENDED = "Suspended";

    /** Returns the two members that can mount the volumes. */
    List<ClusterName> members();

    /**
     * Returns the name of the NetworkFenceClass in both members, if a failover is to cut the old
     * primary off from the storage.
     */
    Optional<String> networkFenceClass();

    /** Returns the other of the two members. */
    default ClusterName peerOf(ClusterName member) {
        return members().getFirst().equals(member) ? members().getLast() : members().getFirst();
    }

    /** Returns the field of the ReplicationPolicy that has these settings. */
    default String field() {
        return this instanceof CsiAddons ? "csiAddons" : "sharedStorage";
    }

    /** Returns the reason why an operation is refused, if the application is on such storage. */
    static Optional<String> refusal(ProtectedApplication application, RecoveryOperation.Type type) {
        boolean isMove =
                type == RecoveryOperation.Type.Failover
                        || type == RecoveryOperation.Type.Relocate
                        || type == RecoveryOperation.Type.Failback;
        return Condition.find(application.status().conditions(), SUSPENDED)
                .filter(_ -> !isMove)
                .map(_ ->
                        "a "
                                + type
                                + " needs a snapshot, and Portolan keeps none of mirrored or shared"
                                + " storage; use the storage's own tools");
    }

    /**
     * Returns a copy of the members.
     *
     * @throws IllegalArgumentException unless they are two different ones
     */
    static List<ClusterName> requirePair(List<ClusterName> members) {
        if (members.size() != 2 || Set.copyOf(members).size() != 2) {
            throw new IllegalArgumentException(
                    "members must name two different member clusters, but is " + members);
        }
        return List.copyOf(members);
    }
}
