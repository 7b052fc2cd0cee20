package dev.portolan.propagation.observe;

import com.google.common.collect.Sets;

import dev.portolan.controller.Listeners;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.PersistentIndex;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.CronJobMoveRule;
import dev.portolan.propagation.apply.MemberReplicaCounts;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The leader's in-memory cache of the latest {@link MemberView} of every member cluster. An update
 * costs what it changes. Thread-safe; views are immutable, and reads take no lock.
 */
public final class MemberStatusCache {
    private final Listeners<ViewChange> listeners = new Listeners<>();
    private final FleetCacheUsage cacheUsage = new FleetCacheUsage();

    // Written under the lock of this.
    private volatile State state =
            new State(PersistentMap.empty(), PersistentMap.empty(), PersistentIndex.empty());

    private record State(
            PersistentMap<ClusterName, MemberView> views,
            PersistentMap<ResourceKey, Map<ClusterName, MemberReplicaCounts>> counts,
            PersistentIndex<ResourceKey, ClusterName> holders) {}

    /** Sends every change to a listener, in order, after one for each current view. */
    public synchronized ResourceStore.Subscription subscribe(Consumer<ViewChange> listener) {
        all().forEach((member, view) -> {
            MemberView unknown = MemberView.unknown(member);
            listener.accept(
                    new ViewChange(unknown, view, false, changedObjects(unknown, view), Set.of()));
        });
        return listeners.add(listener);
    }

    public FleetCacheUsage cacheUsage() {
        return cacheUsage;
    }

    /** Changes a member's view, and adds the member if it is new. */
    synchronized void update(ClusterName member, UnaryOperator<MemberView> change) {
        put(change.apply(view(member)));
    }

    /**
     * Changes a member's view, unless the member has left.
     *
     * @param change pure, because it may be called twice
     */
    public void updateIfPresent(ClusterName member, UnaryOperator<MemberView> change) {
        // Most calls change nothing. Hundreds of them, queued for the lock, would hold up the
        // probes.
        if (state.views()
                .find(member)
                .filter(view -> !change.apply(view).equals(view))
                .isPresent()) {
            synchronized (this) {
                state.views().find(member).map(change).ifPresent(this::put);
            }
        }
    }

    public synchronized void put(MemberView view) {
        if (!view.equals(all().get(view.member()))) {
            replace(view, false);
        }
    }

    /** Marks a member as not Ready because no connection to it can be opened. */
    public void setUnusable(
            ClusterName member, MemberConnectionRegistry.Reason reason, String message) {
        update(
                member,
                view ->
                        view.withHealth(
                                MemberHealth.of(
                                        false, reason.name(), message, ProbeLiveness.NOT_PROBED)));
    }

    /** Removes a member that has left the federation. */
    public synchronized void remove(ClusterName member) {
        if (all().containsKey(member)) {
            replace(MemberView.unknown(member), true);
        }
    }

    public MemberView view(ClusterName member) {
        return state.views().find(member).orElseGet(() -> MemberView.unknown(member));
    }

    /** Returns the views in the order of the members' names. The result is immutable. */
    public Map<ClusterName, MemberView> all() {
        return state.views();
    }

    /**
     * Returns each workload's replica counts in the Ready members. The result is immutable, and at
     * least as recent as any view read earlier.
     */
    public Map<ResourceKey, Map<ClusterName, MemberReplicaCounts>> replicaCounts() {
        return state.counts();
    }

    /** Returns the members that have a copy of an object, or its remaining pods. */
    public Set<ClusterName> holdersOf(ResourceKey key) {
        return state.holders().get(key);
    }

    /**
     * Returns the part of {@link #all} with the members that were given an object, and some further
     * ones.
     */
    public Map<ClusterName, MemberView> viewsOf(ResourceKey key, Set<ClusterName> further) {
        Map<ClusterName, MemberView> found = new TreeMap<>();
        State current = state;
        for (ClusterName member : Sets.union(current.holders().get(key), further)) {
            current.views()
                    .find(member)
                    .filter(view -> further.contains(member) || !view.showsUnaccountedCopy(key))
                    .ifPresent(view -> found.put(member, view));
        }
        return found;
    }

    private void replace(MemberView after, boolean isRemoval) {
        ClusterName member = after.member();
        MemberView before = view(member);
        Set<ResourceKey> objects = changedObjects(before, after);
        Set<ResourceKey> recounted = new HashSet<>();
        PersistentMap<ResourceKey, Map<ClusterName, MemberReplicaCounts>> newCounts =
                state.counts();
        for (ResourceKey key :
                before.isReady() == after.isReady() && isSilent(before) == isSilent(after)
                        ? objects
                        : Sets.union(objects, after.workloads().keySet())) {
            Optional<MemberReplicaCounts> own = replicaCountsIn(after, key);
            var all = PersistentMap.copyOf(newCounts.getOrDefault(key, Map.of()));
            if (!own.equals(all.find(member))) {
                var next = all.updated(member, own);
                newCounts = next.isEmpty() ? newCounts.without(key) : newCounts.with(key, next);
                recounted.add(key);
            }
        }
        PersistentIndex<ResourceKey, ClusterName> holders = state.holders();
        for (ResourceKey key : objects) {
            boolean holds =
                    after.managedObjects().containsKey(key)
                            || after.workloads().containsKey(key)
                            || after.facts().orphanedWorkloads().contains(key);
            if (holds != holders.get(key).contains(member)) {
                holders = holders.updated(key, member, holds);
            }
        }
        state =
                new State(
                        isRemoval
                                ? state.views().without(member)
                                : state.views().with(member, after),
                        newCounts,
                        holders);
        listeners.publish(new ViewChange(before, after, isRemoval, objects, recounted));
    }

    private static Set<ResourceKey> changedObjects(MemberView before, MemberView after) {
        Set<ResourceKey> changed =
                new HashSet<>(PersistentMap.changedKeys(before.workloads(), after.workloads()));
        changed.addAll(PersistentMap.changedKeys(before.managedObjects(), after.managedObjects()));
        changed.addAll(
                PersistentMap.changedKeys(
                        before.facts().autoscalers(), after.facts().autoscalers()));
        changed.addAll(
                PersistentSet.changedElements(
                        before.facts().orphanedWorkloads(), after.facts().orphanedWorkloads()));
        return changed;
    }

    private static Optional<MemberReplicaCounts> replicaCountsIn(MemberView view, ResourceKey key) {
        if (key.type().equals(ResourceType.CRON_JOBS)) {
            return Optional.ofNullable(view.managedObjects().get(key))
                    .filter(copy ->
                            view.isReady()
                                    && !view.showsUnaccountedCopy(key)
                                    && CronJobMoveRule.blocksSuccessor(copy))
                    .map(_ -> new MemberReplicaCounts(0, 0));
        }
        return Optional.ofNullable(view.workloads().get(key))
                .filter(report -> view.isReady() && report.runsPods())
                .map(WorkloadReport::replicaCounts)
                .map(found ->
                        view.facts().autoscalers().containsKey(key)
                                ? found.adjustedForAutoscaler(appliedShare(view, key))
                                : found)
                .map(found ->
                        isSilent(view) ? new MemberReplicaCounts(found.replicas(), 0) : found);
    }

    /** A member stays Ready for a while after a failed probe, but no move may rely on its pods. */
    private static boolean isSilent(MemberView view) {
        return view.health().liveness() == ProbeLiveness.NONE;
    }

    /**
     * Returns the replica count that Portolan last assigned to the member's workload, whatever an
     * autoscaler has set since; 0 if unknown.
     */
    private static int appliedShare(MemberView view, ResourceKey key) {
        return Optional.ofNullable(view.managedObjects().get(key))
                .flatMap(ManagedMetadata::share)
                .orElse(0);
    }
}
