package dev.portolan.replication.status;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.ReplicaStatus;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.recovery.GenerationLineage;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Computes {@code ProtectedApplication.status.replicas}: for each member that holds a standby copy
 * of the volumes, the number (generation), time ({@code cutTime}) and age of its newest snapshot.
 * The input is the members' VolumeGroup statuses. Pure.
 */
final class ReplicaStatuses {
    private ReplicaStatuses() {}

    /**
     * Returns one entry per replica member. An application's volumes may form several groups, each
     * with its own snapshots at the same interval. The group with the oldest snapshot determines
     * the entry, because recovery needs all groups.
     */
    static List<ReplicaStatus> of(
            ApplicationView view, List<GroupDecision> decisions, Instant now) {
        var members = new TreeSet<ClusterName>();
        decisions.forEach(decision -> members.addAll(decision.replicas()));
        if (members.isEmpty()
                && view.policy().filter(policy -> policy.spec().replicas() == 0).isEmpty()) {
            return view.application().status().replicas();
        }
        List<ReplicaStatus> replicas = new ArrayList<>();
        for (ClusterName member : members) {
            IntStream.range(0, decisions.size())
                    .mapToObj(
                            i -> replica(view, view.groups().get(i), decisions.get(i), member, now))
                    .min(Comparator.comparing(replica -> replica.cutTime().orElse(Instant.MIN)))
                    .ifPresent(replicas::add);
        }
        return replicas;
    }

    /**
     * Returns the state of one group's copy on a member. A snapshot counts only if it was verified
     * against its digests and belongs to the history (lineage) of the current writer, which the
     * grant names. Any other, such as a deposed writer's snapshot that its successor never
     * received, cannot serve a failover and is reported as no snapshot.
     */
    private static ReplicaStatus replica(
            ApplicationView view,
            GroupView group,
            GroupDecision decision,
            ClusterName member,
            Instant now) {
        VolumeGroup volumeGroup = group.volumeGroups().get(member);
        if (volumeGroup == null) {
            return lastKnown(view, member, now);
        }
        boolean inLineage =
                decision.grant()
                        .map(grant -> GenerationLineage.contains(grant, volumeGroup.status()))
                        .orElse(false);
        if (!inLineage) {
            return ReplicaStatus.withoutSnapshot(member, false);
        }
        return new ReplicaStatus(
                member,
                volumeGroup.status().generation(),
                volumeGroup.status().cutTime(),
                volumeGroup.status().cutTime().map(snapshotTime -> lagSeconds(snapshotTime, now)),
                volumeGroup.status().verified(),
                volumeGroup.status().consistency());
    }

    /**
     * Returns the last reported status of an unreachable member, with the lag recomputed for {@code
     * now}.
     */
    private static ReplicaStatus lastKnown(ApplicationView view, ClusterName member, Instant now) {
        return view.application().status().replicas().stream()
                .filter(replica -> replica.member().equals(member))
                .map(replica ->
                        new ReplicaStatus(
                                member,
                                replica.generation(),
                                replica.cutTime(),
                                replica.cutTime()
                                        .map(snapshotTime -> lagSeconds(snapshotTime, now)),
                                replica.verified(),
                                replica.consistency()))
                .findFirst()
                .orElse(ReplicaStatus.withoutSnapshot(member, false));
    }

    private static long lagSeconds(Instant snapshotTime, Instant now) {
        return Math.max(0, Duration.between(snapshotTime, now).toSeconds());
    }
}
