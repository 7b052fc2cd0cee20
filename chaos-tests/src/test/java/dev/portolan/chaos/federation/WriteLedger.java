package dev.portolan.chaos.federation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The acknowledged writes of one volume group. They have one writer, and only a reported failover
 * or restore loses any.
 */
final class WriteLedger {
    /** The targets of the failovers that a status has reported, until their promotion. */
    private final Set<ClusterName> failoverTargets = new HashSet<>();

    private final Set<List<Object>> reported = new HashSet<>();
    private List<Integer> acknowledged = new ArrayList<>();

    /**
     * The writes before the last restore. A failover may return to them, except to {@link
     * #restoredReplicas}.
     */
    private List<Integer> beforeRestore = List.of();

    /** The members at the time at which the last restore succeeded. */
    private List<ClusterName> restoredReplicas = List.of();

    private boolean isGivenUp;
    private Optional<ClusterName> writer = Optional.empty();
    private long writerEpoch;
    private int emptyStarts;
    private boolean hasLostVolume;
    private final UserIntent intent;

    WriteLedger(UserIntent intent) {
        this.intent = intent;
        emptyStarts = intent.protectionEnds();
    }

    /**
     * Records a deleted claim, which {@link LossChecks} has judged. A restore then fills the new
     * one.
     */
    void recordLostVolume() {
        hasLostVolume = true;
    }

    void recordSuccessOfRestore(List<ClusterName> members) {
        restoredReplicas = members;
    }

    /** Records that the operator has followed a status, and declared a member's claim obsolete. */
    void recordObsoleteVolume(ClusterName member) {
        isGivenUp |= writer.equals(Optional.of(member));
    }

    private boolean mayLoseWrites(RecoveryOperation.Type type) {
        return type == RecoveryOperation.Type.Failover
                || (type == RecoveryOperation.Type.Restore
                        && (hasLostVolume || intent.hasRequestedRestore()));
    }

    /** A recovery names the epoch of one group, and the others may be ahead of it. */
    private boolean isNew(Recovery recovery) {
        return reported.add(List.of(recovery.startTime(), recovery.epoch()))
                || recovery.epoch().value() > writerEpoch;
    }

    void recordStatus(ProtectedApplication.Status status) {
        status.recovery()
                .filter(recovery -> mayLoseWrites(recovery.type()) && isNew(recovery))
                .map(Recovery::to)
                .ifPresent(failoverTargets::add);
    }

    /** Returns true if another member has been promoted last. */
    boolean isFenced(ClusterName member) {
        return writer.filter(current -> !current.equals(member)).isPresent();
    }

    void checkWriters(List<ClusterName> writers) {
        if (writers.size() > 1) {
            throw new Violation(Violation.Invariant.ONE_WRITER, writers + " accept writes at once");
        }
    }

    void recordWrite(ClusterName member, long epoch, int value) {
        if (epoch < writerEpoch || !writer.equals(Optional.of(member))) {
            throw new Violation(
                    Violation.Invariant.ONE_WRITER,
                    "%s writes in epoch %d, after the promotion of %s in epoch %d"
                            .formatted(member, epoch, writer.orElse(null), writerEpoch));
        }
        acknowledged.add(value);
    }

    /**
     * @param snapshot the number of writes in the snapshot that the grant names; a first grant
     *     names none
     */
    void recordPromotion(
            ClusterName member, long epoch, List<Integer> content, Optional<Integer> snapshot) {
        if (content.isEmpty() && writer.isPresent() && emptyStarts < intent.protectionEnds()) {
            // A new protection knows none of the earlier writes. They stay in their claim.
            emptyStarts++;
            acknowledged.clear();
            writerEpoch = 0;
        }
        if (epoch < writerEpoch) {
            return; // A stale member may promote itself, but must not write.
        }
        if (isGivenUp && snapshot.isEmpty()) {
            acknowledged = content;
        }
        isGivenUp = false;
        int lost = acknowledged.size() - content.size();
        if (!startsWith(acknowledged, content)
                && !(failoverTargets.contains(member)
                        && !restoredReplicas.contains(member)
                        && startsWith(beforeRestore, content))) {
            throw new Violation(
                    Violation.Invariant.DATA_STAYS, member + " starts from a diverged volume");
        }
        if (lost > 0
                && ((content.isEmpty() && !snapshot.equals(Optional.of(0)))
                        || !failoverTargets.contains(member))) {
            throw new Violation(
                    Violation.Invariant.DATA_STAYS,
                    "%s starts without %d of %d writes, and no failover accounts for that"
                            .formatted(member, lost, acknowledged.size()));
        }
        if (lost > 0 && writer.equals(Optional.of(member))) {
            beforeRestore = acknowledged;
            restoredReplicas = List.of();
        }
        acknowledged = new ArrayList<>(content);
        writer = Optional.of(member);
        writerEpoch = epoch;
        failoverTargets.remove(member);
    }

    private static boolean startsWith(List<Integer> writes, List<Integer> prefix) {
        return Collections.indexOfSubList(writes, prefix) == 0;
    }
}
