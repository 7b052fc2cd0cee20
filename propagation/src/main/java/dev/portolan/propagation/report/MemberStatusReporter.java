package dev.portolan.propagation.report;

import com.google.common.collect.Maps;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.credentials.CredentialExpiries;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberCredential;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.desired.FederationSnapshot.Member;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Writes a member's view to its MemberCluster's status, and then passes the view on to the {@link
 * TemplateStatusReporter}. That order matters: a pod's requests must leave its node's free capacity
 * before its Placement releases the reservation, or the scheduler could assign that capacity twice.
 */
public final class MemberStatusReporter implements Reconciler<ClusterName> {
    /** The least time between two writes of one member's status, unless a condition changes. */
    private static final Duration MIN_WRITE_INTERVAL = Duration.ofMillis(250);

    private static final Logger LOG = LoggerFactory.getLogger(MemberStatusReporter.class);

    private final LeaderContext leader;
    private final SkippedObjectReporter setAside;
    private final Map<ClusterName, Instant> lastWrites = new ConcurrentHashMap<>();

    /** The members that are not Ready. Their condition Serving depends on all others. */
    private final Set<ClusterName> unready = ConcurrentHashMap.newKeySet();

    public MemberStatusReporter(LeaderContext leader) {
        this.leader = leader;
        setAside = leader.newSkippedObjectReporter(LOG);
    }

    @Override
    public List<Subscription> subscribe(Consumer<ClusterName> enqueue) {

        return List.of(
                leader.feed().subscribe(change -> onFederationChanged(change, enqueue)),
                leader.views().subscribe(change -> onViewChanged(change, enqueue)));
    }

    private void onFederationChanged(FederationChange change, Consumer<ClusterName> enqueue) {
        change.members().forEach(enqueue);
        var before = change.before().intents().byMember().sets();
        var after = change.after().intents().byMember().sets();
        for (ClusterName member : PersistentMap.changedKeys(before, after)) {
            if (change.changes(snapshot -> placedTypes(snapshot, member))) {
                enqueue.accept(member);
            }
        }
        if (!change.members().isEmpty()) {
            unready.forEach(enqueue);
        }
    }

    private void onViewChanged(ViewChange change, Consumer<ClusterName> enqueue) {
        enqueue.accept(change.member());
        if (change.after().health().ready().orElse(true)) {
            unready.remove(change.member());
        } else {
            unready.add(change.member());
        }
        if (change.changes(MemberView::health) || change.changes(MemberView::agentReport)) {
            unready.forEach(enqueue);
        }
    }

    @Override
    public ReconcileResult reconcile(ClusterName member) {
        Map<ClusterName, MemberView> views = leader.views().all();
        MemberView view = views.get(member);
        Optional<FederationSnapshot> snapshot = leader.feed().current();
        if (view == null) {
            leader.reportedViews().remove(member);
            lastWrites.remove(member);
            return ReconcileResult.DONE;
        }
        if (snapshot.isEmpty() || leader.isOutdated(snapshot.get(), MemberCluster.key(member))) {
            return ReconcileResult.DONE;
        }
        Instant now = leader.clock().instant();
        Optional<Member> stored = snapshot.get().members().find(member);
        Optional<MemberCluster.Status> next =
                stored.flatMap(found -> nextStatus(found, snapshot.get(), views, now));
        if (next.isPresent()) {
            Duration sinceWrite =
                    Duration.between(lastWrites.getOrDefault(member, Instant.EPOCH), now).abs();
            StoredObject object = stored.orElseThrow().object();
            if (sinceWrite.compareTo(MIN_WRITE_INTERVAL) < 0
                    && next.get()
                            .conditions()
                            .equals(stored.get().cluster().status().conditions())) {
                return ReconcileResult.after(MIN_WRITE_INTERVAL.minus(sinceWrite));
            }
            lastWrites.put(member, now);
            if (!write(object, next.get())) {
                return ReconcileResult.RETRY;
            }
        }
        leader.reportedViews().put(view);
        return ReconcileResult.after(
                LatencyDamping.untilNextHoldEnds(
                        stored.stream()
                                .flatMap(found -> found.cluster().status().latency().stream()),
                        now,
                        leader.options().resyncInterval()));
    }

    private Optional<MemberCluster.Status> nextStatus(
            Member member,
            FederationSnapshot snapshot,
            Map<ClusterName, MemberView> views,
            Instant now) {
        ClusterName name = member.cluster().name();
        var servingRule =
                new ServingRule(
                        Maps.transformValues(snapshot.members(), Member::cluster).values(),
                        views,
                        leader.options(),
                        now);
        MemberView view = Objects.requireNonNull(views.get(name));
        List<MemberCredential> credentials =
                CredentialExpiries.of(
                        member.cluster(),
                        key -> snapshot.objects().find(key).map(StoredObject::content),
                        key -> Optional.ofNullable(view.managedObjects().get(key)));
        return MemberClusterStatusBuilder.next(
                member.object().content(),
                view,
                servingRule,
                placedTypes(snapshot, name),
                credentials,
                now);
    }

    private static Set<ResourceType> placedTypes(FederationSnapshot snapshot, ClusterName member) {
        return Set.copyOf(ResourceRanges.types(snapshot.intents().byMember().get(member)));
    }

    /**
     * Returns false after a conflict. A status that is too large must not stop those of the
     * templates.
     */
    private boolean write(StoredObject before, MemberCluster.Status status) {
        Document after = MemberClusterStatusBuilder.withStatus(before.content(), status);
        try {
            return leader.store().write(Write.replace(before, after))
                    instanceof WriteOutcome.Written;
        } catch (StoreException e) {
            if (!e.isRefusal()) {
                throw e;
            }
            setAside.report(before, e);
            return true;
        }
    }
}
