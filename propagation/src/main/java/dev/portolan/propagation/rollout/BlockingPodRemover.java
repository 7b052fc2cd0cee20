package dev.portolan.propagation.rollout;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.apply.RemovalGate;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;
import dev.portolan.propagation.observe.WorkloadReport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Deletes the pods that {@link ForcedRollback} chooses for one StatefulSet in one member. */
public final class BlockingPodRemover implements Reconciler<CopyKey> {

    private static final String CAUSE =
            "it runs a withdrawn version, is not ready, and blocks the StatefulSet's update";

    private final LeaderContext leader;
    private final Term term;
    private final Function<ClusterName, MemberConnection> connections;
    private final MemberWriteObserver writes;
    private final ForcedRollback planner;

    /**
     * @param connections returns a member's connection, or throws a {@link MemberException}
     */
    public BlockingPodRemover(
            LeaderContext leader,
            Term term,
            Function<ClusterName, MemberConnection> connections,
            MemberWriteObserver writes) {
        this.leader = leader;
        this.term = term;
        this.connections = connections;
        this.writes = writes;
        planner = new ForcedRollback(leader.federation());
    }

    @Override
    public List<Subscription> subscribe(Consumer<CopyKey> enqueue) {
        return List.of(leader.views().subscribe(change -> statefulSetsIn(change).forEach(enqueue)));
    }

    private static Stream<CopyKey> statefulSetsIn(ViewChange change) {
        return change.objects().stream()
                .filter(key -> key.type().equals(ResourceType.STATEFUL_SETS))
                .map(key -> new CopyKey(change.member(), key));
    }

    /**
     * Runs every second while the copy has a blocking pod, because the Rollout may withdraw its
     * version at any time.
     */
    @Override
    public ReconcileResult reconcile(CopyKey key) {
        MemberView view = leader.views().view(key.member());
        FederationSnapshot snapshot = leader.feed().current().orElse(FederationSnapshot.EMPTY);
        List<ForcedRollback.Deletion> deletions =
                snapshot.members()
                        .find(key.member())
                        .filter(_ -> view.health().acceptsWrites())
                        .map(member -> planner.plan(key.object(), snapshot, member.cluster(), view))
                        .orElse(List.of());
        boolean allDeleted = true;
        for (ForcedRollback.Deletion deletion : deletions) {
            String uid = snapshot.desired(key.object()).orElseThrow().uid();
            allDeleted &= delete(key, deletion, TemplateRef.of(key.object(), uid));
        }
        if (!allDeleted) {
            return ReconcileResult.RETRY;
        }
        WorkloadReport report = view.workloads().get(key.object());
        return report == null || report.containers().blocking().isEmpty()
                ? ReconcileResult.DONE
                : ReconcileResult.after(Duration.ofSeconds(1));
    }

    private boolean delete(CopyKey copy, ForcedRollback.Deletion deletion, TemplateRef template) {
        String pod = "pod " + deletion.pod().name() + " in " + copy.member();
        try {
            send(copy, deletion, template);
            planner.onDeleted(copy.member(), deletion);
        } catch (MemberException e) {
            leader.warn(
                    copy, "BlockingPodNotDeleted", "cannot delete " + pod + ": " + e.getMessage());
            return false;
        }

        leader.warn(copy, "BlockingPodDeleted", "deleted " + pod + ", because " + CAUSE);
        return true;
    }

    private void send(CopyKey copy, ForcedRollback.Deletion deletion, TemplateRef template) {
        MemberConnection.WriteGuard guard =
                live ->
                        deletion.pod().stillBlocks(live)
                                ? Optional.empty()
                                : Optional.of("has been replaced or is ready");
        new RemovalGate(connections.apply(copy.member()), term, writes)
                .delete(deletion.podKey(), RemovalCause.Reason.RolledBack.of(template), guard);
    }
}
