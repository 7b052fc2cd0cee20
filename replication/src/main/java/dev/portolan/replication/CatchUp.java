package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Spec;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Resynchronizes a volume group's epoch with the member clusters after the control cluster was restored from a backup.
 * 
 * <p>The primary may have changed since the backup. Agents reject epochs below the highest they have seen, and an epoch must never have two primaries. No lease is therefore issued until every member has been queried and the Raft log has reached the members' epoch. Pure.
 */
final class CatchUp {
    private CatchUp() {}

    /**
 * Returns the next resynchronization step, or empty if the log is up to date or a lease already exists.
 */
    static Optional<GroupStep> follow(Situation situation) {
        if (situation.group().lease().isPresent()) {
            return Optional.empty();
        }
        Grant grant = situation.grant();
        Optional<ClusterName> silent = silent(situation);
        if (grant.isRestored() && silent.isPresent()) {
            return Optional.of(
                    situation.unsettled(
                            situation.moving(),
                            "the control cluster was restored from a backup: waiting for " + silent.get() + " to report the last primary; if that member is permanently lost, delete its MemberCluster"));
        }
        Optional<Spec> told =
                situation.group().parts().values().stream()
                        .map(VolumeGroup::spec)
                        .max(Comparator.comparing(Spec::epoch))
                        .filter(newest -> newest.epoch().compareTo(grant.epoch()) > 0);
        Epoch seen =
                situation.group().parts().values().stream()
                        .map(part -> part.status().epochSeen())
                        .max(Comparator.naturalOrder())
                        .orElse(Epoch.NONE);
        if (told.isPresent()) {
            return told.map(newest -> adopt(situation, newest));
        }
        return seen.compareTo(grant.epoch()) > 0
                ? Optional.of(goOn(situation, seen))
                : Optional.empty();
    }

    private static Optional<ClusterName> silent(Situation situation) {
        return situation.context().view().members().keySet().stream()
                .filter(member -> !situation.group().reachable().contains(member))
                .min(Comparator.naturalOrder());
    }

    /**
 * Reissues the grant described by the newest VolumeGroup spec on any member.
 */
    private static GroupStep adopt(Situation situation, Spec told) {
        return raise(
                situation,
                told.epoch(),
                told.primary().orElse(situation.grant().primary()),
                told.promote().orElse(Generation.NONE));
    }

    /**
 * Keeps the current primary at an epoch that an agent has seen but that no VolumeGroup spec assigns.
 */
    private static GroupStep goOn(Situation situation, Epoch seen) {
        Grant grant = situation.grant();
        Generation newest =
                situation
                        .primaryPart()
                        .map(part -> part.status().generation())
                        .filter(cut -> cut.compareTo(grant.floor()) > 0)
                        .orElse(grant.floor());
        return raise(situation, seen, grant.primary(), newest);
    }

    private static GroupStep raise(
            Situation situation, Epoch to, ClusterName primary, Generation floor) {
        String reason =
                Cause.RESTORE.reason(
                        "the members report " + primary + " as primary in epoch " + to);
        Grant grant = situation.grant();
        List<Effect> effects = new ArrayList<>();
        for (Epoch epoch = grant.epoch(); epoch.compareTo(to) < 0; epoch = epoch.next()) {
            effects.add(new Effect.Raise(grant.group(), epoch, primary, floor, reason));
        }
        effects.add(new Effect.Tell(Severity.Normal, "WriterFoundAgain", reason));
        return situation.unsettled(situation.moving(), reason).after(effects);
    }
}
