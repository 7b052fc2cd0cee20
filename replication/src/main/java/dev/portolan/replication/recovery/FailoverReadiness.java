package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.planner.ReplicationPlanner;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Finds the reason why a failover of a replicated volume group would not work now. Pure. */
final class FailoverReadiness {
    private FailoverReadiness() {}

    /** Returns the primary's report of a deleted claim or of failing snapshots. */
    static Optional<String> problemOfPrimary(GroupState state) {
        return reportOf(state, state.grant().primary());
    }

    /**
     * Returns the reason why too few of the replicas could take over.
     *
     * @param replicas the members that hold a usable generation
     */
    static Optional<String> problemOfReplicas(GroupState state, List<ClusterName> replicas) {
        List<String> problems =
                replicas.stream().flatMap(replica -> problemOf(state, replica).stream()).toList();
        return replicas.size() - problems.size() >= state.context().policy().replicas()
                ? Optional.empty()
                : Optional.of(String.join("; ", problems));
    }

    private static Optional<String> problemOf(GroupState state, ClusterName replica) {
        RecoveryContext context = state.context();
        // A copy that is only a little late is reported by the condition RpoMet.
        Duration late = context.tolerableLag();
        ReplicationPolicy.AutoFailover automatic = context.policy().autoFailover();
        Duration maxAge =
                automatic
                        .maxLagDuration()
                        .filter(limit -> automatic.enabled() && limit.compareTo(late) < 0)
                        .orElse(late);
        Duration age =
                GroupState.lagAt(state.volumeGroupOn(replica).orElseThrow(), context.now().wall());
        if (age.compareTo(maxAge) > 0) {
            return Optional.of(
                    replica
                            + " has received no snapshot for "
                            + age.toSeconds()
                            + " s"
                            + state.group()
                                    .primaryStatus()
                                    .map(VolumeGroupStatus::message)
                                    .filter(message -> !message.isEmpty())
                                    .map(message -> "; the primary reports: " + message)
                                    .orElse(""));
        }
        return reportOf(state, replica)
                .or(() -> context.view().barrierTo(replica))
                .or(() ->
                        Optional.ofNullable(context.view().members().get(replica))
                                .flatMap(member ->
                                        ReplicationPlanner.missingStorageClass(
                                                context.policy(), member, state.group().claims()))
                                .map(problem -> replica + " " + problem))
                .or(() -> context.view().reasonNotToRunOn(replica));
    }

    static Optional<String> reportOf(GroupState state, ClusterName member) {
        return state.group()
                .obstacleOn(member)
                .map(obstacle -> "on " + member + ", " + obstacle.message());
    }
}
