package dev.portolan.replication.operation;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Recovery;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.view.ApplicationView;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The rules by which {@link RecoveryRecorder} records a Restore, and a failover that interrupts
 * one. Pure.
 */
final class RestoreRecord {
    private RestoreRecord() {}

    /** Returns the record of the running Restore, if there is one. */
    static Optional<Recovery> started(RecoveryContext context) {
        return context.view()
                .runningOperation()
                .filter(operation -> operation.spec().restore().isPresent())
                .flatMap(operation -> operation.status().target())
                .map(primary -> started(primary, context));
    }

    static Recovery started(ClusterName primary, RecoveryContext context) {
        return Recovery.started(
                RecoveryOperation.Type.Restore, primary, primary, context.now().wall());
    }

    /**
     * Returns true if a group has the rollback grant that a record describes. Other groups may be
     * in later epochs.
     */
    static boolean wasGranted(Recovery record, List<GroupDecision> decisions) {
        return record.type() == RecoveryOperation.Type.Restore
                && GroupDecision.grants(decisions)
                        .filter(grant -> grant.epoch().equals(record.epoch()))
                        .flatMap(grant -> grant.cause().restorePoint().stream())
                        .anyMatch(point -> point.generation().equals(record.generation()));
    }

    /**
     * Returns the completed Restore, if the groups have become writable under rollback grants. The
     * grants decide, because the record may describe one that was never committed.
     */
    static Optional<Recovery> completed(
            Recovery record, List<GroupDecision> decisions, Instant now) {
        return GroupDecision.grants(decisions)
                .filter(grant -> grant.cause().restorePoint().isPresent())
                // A group that was not rolled back now may still have the grant of an earlier
                // Restore.
                .filter(grant -> record.lostAfter().filter(point(grant).time()::isBefore).isEmpty())
                .min(Comparator.comparing(grant -> point(grant).time()))
                .map(grant -> completed(record, grant, now));
    }

    private static Recovery completed(Recovery record, Grant grant, Instant now) {
        RestorePoint point = point(grant);
        ClusterName primary = grant.primary();
        // Another group may have fallen back to an even older generation.
        Instant lostAfter =
                record.lostAfter()
                        .filter(_ -> record.type() == RecoveryOperation.Type.Failover)
                        .filter(point.time()::isAfter)
                        .orElse(point.time());
        return Recovery.started(
                        RecoveryOperation.Type.Restore, primary, primary, record.startTime())
                .granted(primary, grant.epoch(), point.generation())
                .rolledBack(lostAfter)
                .withOutageStart(record.outageStart())
                .fencedAt(record.lostUntil().orElse(now))
                .completedAt(now);
    }

    /**
     * Returns the record to which a failover adds its loss. A replica whose generation predates the
     * rollback undoes it, so the Restore's loss no longer applies. Several groups may differ in
     * that, and keep the larger bound.
     *
     * @param replicaEpoch the epoch in which the new primary's generation was taken
     */
    static Recovery interrupted(
            ApplicationView view, Recovery record, Grant grant, Epoch replicaEpoch) {
        Optional<RestorePoint> unreported =
                grant.cause()
                        .restorePoint()
                        .filter(_ ->
                                view.application().status().epoch().compareTo(grant.epoch()) < 0);
        if (view.groups().size() > 1
                || (record.type() != RecoveryOperation.Type.Restore && unreported.isEmpty())) {
            return record;
        }
        Recovery fresh =
                Recovery.started(
                        RecoveryOperation.Type.Failover,
                        record.from(),
                        record.to(),
                        record.startTime());
        return unreported
                .filter(_ -> replicaEpoch.equals(grant.epoch()))
                .map(point -> fresh.failedOver(point.time()))
                .orElse(fresh);
    }

    private static RestorePoint point(Grant grant) {
        return grant.cause().restorePoint().orElseThrow();
    }
}
