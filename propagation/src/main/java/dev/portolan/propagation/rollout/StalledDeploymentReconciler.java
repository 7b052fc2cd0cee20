package dev.portolan.propagation.rollout;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.WorkloadReport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Lets a copy of a Deployment update again after its share has changed during an update. If its
 * only ReplicaSet then already has the new size, Kubernetes 1.34 leaves the old size in an
 * annotation. From then on it takes every sync for a scaling, and replaces no pod.
 *
 * @param connections returns a member's connection, or throws a {@link MemberException}
 */
public record StalledDeploymentReconciler(
        LeaderContext leader, Term term, Function<ClusterName, MemberConnection> connections)
        implements Reconciler<CopyKey> {
    private static final Logger LOG = LoggerFactory.getLogger(StalledDeploymentReconciler.class);
    private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

    @Override
    public List<Subscription> subscribe(Consumer<CopyKey> enqueue) {
        return List.of(
                leader.views()
                        .subscribe(change ->
                                change.objects().stream()
                                        .filter(key -> stalledIn(change.after(), key).isPresent())
                                        .forEach(key ->
                                                enqueue.accept(
                                                        new CopyKey(change.member(), key)))));
    }

    @Override
    public ReconcileResult reconcile(CopyKey key) {
        MemberView view = leader.views().view(key.member());
        Optional<WorkloadReport> report = stalledIn(view, key.object());
        if (report.isEmpty()) {
            return ReconcileResult.DONE;
        }
        if (view.health().acceptsWrites()
                && leader.feed()
                        .current()
                        .filter(snapshot ->
                                snapshot.controls().allowsWrites(key.object(), key.member()))
                        .isPresent()) {
            repair(key, report.get());
        }
        return ReconcileResult.after(RECHECK_INTERVAL);
    }

    private static Optional<WorkloadReport> stalledIn(MemberView view, ResourceKey key) {
        return Optional.ofNullable(view.workloads().get(key))
                .filter(report -> report.staleReplicaSet().isPresent());
    }

    private void repair(CopyKey key, WorkloadReport report) {
        ResourceKey replicaSet = report.staleReplicaSet().orElseThrow();
        Document patch =
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(
                                                WorkloadReport.DESIRED_REPLICAS,
                                                Integer.toString(report.desired())));
        try {
            connections
                    .apply(key.member())
                    .patch(
                            replicaSet,
                            patch,
                            term,
                            live ->
                                    Optional.of("has changed")
                                            .filter(_ -> !report.isStalledBy(live)));
            LOG.info(
                    "event=replica-set-repaired member={} object=\"{}\"", key.member(), replicaSet);
        } catch (MemberException e) {
            LOG.warn(
                    "event=replica-set-not-repaired member={} object=\"{}\" why=\"{}\"",
                    key.member(),
                    replicaSet,
                    e.getMessage());
        }
    }
}
