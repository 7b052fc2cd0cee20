package dev.portolan.members.rollout;

import dev.portolan.members.FederationUid;
import dev.portolan.members.apply.ManifestApplier.EventRecorder;
import dev.portolan.members.apply.MemberWriteObserver;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.report.FederationSnapshot;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/** Deletes the pods that {@link ForcedRollback} chooses in one member. Not thread-safe. */
public final class BlockingPodRemover {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingPodRemover.class);

    private static final String CAUSE =
            "it runs a withdrawn version, is not ready, and blocks the StatefulSet's update";

    /** Bounds the time for which deletions delay the member's applies. */
    private static final int MAX_DELETIONS_PER_PASS = 16;

    private final MemberConnection connection;
    private final Leadership leadership;
    private final EventRecorder events;
    private final MemberWriteObserver writes;
    private final ForcedRollback planner;

    public BlockingPodRemover(
            MemberConnection connection,
            FederationUid federation,
            Leadership leadership,
            EventRecorder events,
            MemberWriteObserver writes) {
        this.connection = connection;
        this.leadership = leadership;
        this.events = events;
        this.writes = writes;
        this.planner = new ForcedRollback(federation);
    }

    /** Runs one pass. A deletion that fails becomes an event, and the next pass repeats it. */
    public void reconcile(FederationSnapshot snapshot, MemberCluster member, MemberView view) {
        planner.plan(snapshot, member, view).stream()
                .limit(MAX_DELETIONS_PER_PASS)
                .forEach(deletion ->
                        leadership.leaderTerm().ifPresent(term -> delete(deletion, term)));
    }

    private void delete(ForcedRollback.Deletion deletion, Term term) {
        String pod = "pod " + deletion.pod().name() + " in " + connection.member();
        try {
            planner.onDeleted(
                    writes.observe(
                            "delete",
                            connection.member(),
                            deletion.podKey(),
                            () -> send(deletion, term)));
        } catch (MemberException e) {
            events.record(
                    deletion.workload(),
                    Severity.Warning,
                    "BlockingPodNotDeleted",
                    "cannot delete " + pod + ": " + e.getMessage());
            return;
        }
        LOG.info(
                "event=deleted member={} object=\"{}\" why=\"{}\"",
                connection.member(),
                deletion.podKey(),
                CAUSE);
        events.record(
                deletion.workload(),
                Severity.Warning,
                "BlockingPodDeleted",
                "deleted " + pod + ", because " + CAUSE);
    }

    private ForcedRollback.Deletion send(ForcedRollback.Deletion deletion, Term term) {
        connection.delete(
                deletion.podKey(),
                term,
                live ->
                        deletion.pod().stillBlocks(live)
                                ? Optional.empty()
                                : Optional.of("has been replaced or is ready"));
        return deletion;
    }
}
