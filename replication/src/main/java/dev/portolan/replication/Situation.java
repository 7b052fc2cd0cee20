package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ApplicationView.GroupView;
import dev.portolan.replication.GroupStep.Memory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The state of one volume group under its current grant. This is the input of the recovery deciders, and has factory methods for their decisions.
 */
record Situation(StepContext context, GroupView group, Grant grant, Memory memory) {
    Situation with(Memory next) {
        return new Situation(context, group, grant, next);
    }

    /**
 * Returns the primary's VolumeGroup, or empty if it has none or is unreachable.
 */
    Optional<VolumeGroup> primaryPart() {
        return part(grant.primary());
    }

    Optional<VolumeGroup> part(ClusterName member) {
        return Optional.ofNullable(group.parts().get(member));
    }

    /**
 * Returns the primary's final snapshot generation, if it has stepped down in the current epoch.
 */
    Optional<Generation> lastCut() {
        return primaryPart()
                .flatMap(part -> part.status().stepDown())
                .filter(down -> down.epoch().equals(grant.epoch()))
                .map(VolumeGroup.StepDown::generation);
    }

    /**
 * Returns true if a member's newest generation is verified and belongs to the current history.
 */
    boolean holdsLine(ClusterName member) {
        return part(member).map(part -> Line.has(grant, part.status())).orElse(false);
    }

    /**
 * Returns the age of a member's newest generation at {@code when}; effectively infinite if it has none.
 */
    static Duration lagAt(VolumeGroup part, Instant when) {
        return part.status()
                .cutTime()
                .map(cut -> Duration.between(cut, when))
                .orElse(Duration.ofSeconds(Long.MAX_VALUE / 2));
    }

    /**
 * Returns the phase to report until the primary is writable, which depends on the grant's cause.
 */
    Phase moving() {
        return switch (Cause.of(grant.reason())) {
            case FIRST, RESTORE -> Phase.Protecting;
            case FAILOVER -> Phase.FailingOver;
            case FAILBACK, RETURN -> Phase.FailingBack;
        };
    }

    /**
 * Returns a decision for when the primary of an older epoch may still write.
 */
    GroupStep unsettled(Phase phase, String reason) {
        return step(phase, reason, false, false);
    }

    /**
 * Returns a decision for when only the primary may write, but it is not known to be writable.
 */
    GroupStep fenced(Phase phase, String reason) {
        return step(phase, reason, false, true);
    }

    /**
 * Returns a decision for when the primary is writable and all other members are fenced.
 */
    GroupStep written(Phase phase, String reason) {
        return step(phase, reason, true, true);
    }

    /**
 * Returns a decision that grants the next epoch to {@code primary}, which may be the current primary.
 */
    GroupStep raise(
            ClusterName primary, Generation floor, String reason, Phase phase, Effect.Tell tell) {
        return unsettled(phase, reason)
                .after(
                        List.of(
                                new Effect.Raise(
                                        group.name(), grant.epoch(), primary, floor, reason),
                                tell));
    }

    private GroupStep step(Phase phase, String reason, boolean writable, boolean fenced) {
        return new GroupStep(
                memory,
                List.of(),
                phase,
                reason,
                Optional.of(grant),
                writable,
                fenced,
                List.of(),
                "");
    }
}
