package dev.portolan.propagation.runtime;

import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.MeshImport;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberObserver;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.WorkloadReport;
import dev.portolan.propagation.report.AppliedTypes;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Updates one member's view from its informer caches, and reports the pods that it has begun to
 * refuse.
 */
record ObservationReconciler(LeaderContext leader, MemberSessions sessions)
        implements Reconciler<ClusterName> {
    private static final Logger LOG = LoggerFactory.getLogger(ObservationReconciler.class);
    private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(200);

    @Override
    public List<Subscription> subscribe(Consumer<ClusterName> enqueue) {
        return List.of(
                sessions.cacheChanges.add(enqueue),
                leader.feed().subscribe(change -> affectedBy(change).forEach(enqueue)));
    }

    private Collection<ClusterName> affectedBy(FederationChange change) {
        List<ResourceKey> reread =
                change.desired().stream()
                        .filter(key -> change.changes(snapshot -> fieldsOf(key, snapshot)))
                        .toList();
        if (change.isFirst()
                || change.changes(snapshot -> snapshot.intents().customKinds())
                || change.changes(snapshot -> snapshot.services().exports())
                || change.changes(snapshot -> snapshot.services().routes())
                || (!reread.isEmpty() && change.changes(snapshot -> snapshot.intents().types()))) {
            return sessions.byMember.keySet();
        }
        Set<ClusterName> members = new HashSet<>(change.members());
        if (!reread.isEmpty()) {
            sessions.byMember.forEach((name, session) -> {
                Map<ResourceKey, WorkloadReport> reports = leader.views().view(name).workloads();
                if (reread.stream()
                        .anyMatch(key -> reports.containsKey(key) || session.observer().has(key))) {
                    members.add(name);
                }
            });
        }
        return members;
    }

    /** Returns all of a desired object that an observation reads. */
    private static Optional<List<Object>> fieldsOf(ResourceKey key, FederationSnapshot snapshot) {
        return snapshot.desired(key)
                .map(desired -> List.of(desired.interpreter(), desired.isStagedWorkload()));
    }

    @Override
    public ReconcileResult reconcile(ClusterName name) {
        MemberSession session = sessions.byMember.get(name);
        FederationSnapshot snapshot = leader.feed().current().orElse(null);
        if (session == null || snapshot == null) {
            return ReconcileResult.DONE;
        }
        Optional<MemberCluster> member =
                snapshot.members().find(name).map(FederationSnapshot.Member::cluster);
        MemberView before = leader.views().view(name);
        if (!session.observer()
                .observe(
                        new MemberObserver.Context(
                                snapshot.intents(),
                                snapshot.services().exports(),
                                snapshot.services().routes(),
                                member.flatMap(found -> found.spec().gateway()),
                                member.map(ObservationReconciler::typesIn).orElse(Set.of()),
                                snapshot.members()
                                        .find(name)
                                        .map(FederationSnapshot.Member::adoption)
                                        .orElse(AdoptionScope.NONE),
                                member.filter(found -> !found.spec().podNetwork().isEmpty())
                                        .isPresent()))) {
            return ReconcileResult.after(SYNC_POLL_INTERVAL);
        }
        MemberView after = leader.views().view(name);
        if (!before.observed()) {
            session.prober().wake(); // A new member can now become Ready.
        }
        for (ResourceKey key : PersistentMap.changedKeys(before.workloads(), after.workloads())) {
            if (refusalOf(key, before).isEmpty() && snapshot.desired(key).isPresent()) {
                refusalOf(key, after)
                        .ifPresent(refusal ->
                                reportRefusal(new CopyKey(name, key), refusal.message()));
            }
        }
        return ReconcileResult.after(leader.options().resyncInterval());
    }

    private static Set<ResourceType> typesIn(MemberCluster member) {
        return Sets.union(AppliedTypes.read(member.status()), MeshImport.typesOf(member));
    }

    private static Optional<WorkloadReport.Refused> refusalOf(ResourceKey key, MemberView view) {
        return Optional.ofNullable(view.workloads().get(key)).flatMap(WorkloadReport::refused);
    }

    private void reportRefusal(CopyKey copy, String message) {
        LOG.warn(
                "event=pods-refused member={} object=\"{}\" message=\"{}\"",
                copy.member(),
                copy.object(),
                message);
        leader.warn(copy, "PodsRefused", copy.member() + " refuses its pods: " + message);
    }
}
