package dev.portolan.scheduler.loop.queue;

import com.google.common.collect.Lists;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.collection.WeakInterner;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PolicyLimits;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.rollout.StagedRollout;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.policy.WorkloadAffinityIndex;
import dev.portolan.scheduler.loop.view.SchedulingView;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The queue of placements that must be scheduled again because one of their inputs changed. Like a
 * Kubernetes controller's event handlers, it maps each watch event to the affected keys. Not
 * thread-safe.
 */
public final class WorkQueue {
    /**
     * Beyond this number, all placements are queued instead. Bounds memory on a follower node,
     * which never polls.
     */
    private static final int MAX_AFFINITY_CHANGES = 10_000;

    /** Ends a chain of moves, since two workloads could otherwise chase each other for ever. */
    private static final int MAX_FOLLOW_DEPTH = 4;

    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final InFlightPlacements inFlight;
    private final SchedulingView view;
    private final CapacityBackoff backoff;
    private final WatchEventClassifier classifier = new WatchEventClassifier();

    /**
     * The placements that have no unplaced replicas but could improve with more capacity, according
     * to their latest plan, whether or not it was committed. Either some replicas remain on a
     * cluster that they should leave because they fit nowhere else, or a cluster that should get
     * replicas is full. They are retried when capacity is freed.
     */
    private final Set<ResourceKey> capacityLimited = new TreeSet<>();

    /** The {@link Plan#tightClusters} of the latest plans that have any. Most lists are shared. */
    private final Map<ResourceKey, List<ClusterName>> tightClusters = new HashMap<>();

    private final WeakInterner interner = new WeakInterner();
    private final FairWorkQueue queue = new FairWorkQueue();
    private final Set<AffinityChange> affinityChanges = new LinkedHashSet<>();

    /**
     * The changed objects whose dependents are looked up at the object's turn in the fair queue.
     */
    private final Map<ResourceKey, StoredObject> changedDependencies = new HashMap<>();

    /**
     * For a placement that is queued because a caller or callee has moved, the moves that led to
     * it.
     */
    private final Map<ResourceKey, Integer> followDepths = new HashMap<>();

    /**
     * A change of a workload's clusters or labels, which may affect workloads that have affinity or
     * anti-affinity to it.
     *
     * @param labels the workload's labels, or empty if they are no longer known
     */
    private record AffinityChange(ResourceKey placement, Optional<Map<String, String>> labels) {}

    public WorkQueue(
            ClusterCache cache,
            WorkloadCache workloads,
            InFlightPlacements inFlight,
            SchedulingView view,
            CapacityBackoff backoff) {
        this.cache = cache;
        this.workloads = workloads;
        this.inFlight = inFlight;
        this.view = view;
        this.backoff = backoff;
    }

    /** Discards all state and queues every placement. Called after the store is listed. */
    public void reset() {
        classifier.clear();
        capacityLimited.clear();
        tightClusters.clear();
        changedDependencies.clear();
        followDepths.clear();
        queue.clear();
        cache.members().values().forEach(classifier::recordBaseline);
        addEverything();
    }

    /**
     * Queues the placements that a change affects, and returns the scope of the change.
     *
     * @param event a change that the {@link ClusterCache} has already applied
     */
    public WatchEventClassifier.Scope onEvent(WatchEvent event) {
        ResourceKey key = event.object().key();
        cache.permissions().invalidate(event).forEach(this::addNamespace);
        if (key.type().equals(ResourceType.SERVICE_EXPORTS)
                && event.type() == WatchEvent.Type.ADDED) {
            cache.get(new ResourceKey(ResourceType.SERVICES, key.namespace(), key.name()))
                    .ifPresent(this::addWithDependents);
        }
        WatchEventClassifier.Scope scope = classifier.classify(event, cache);

        switch (scope) {
            case NOTHING -> {}
            case OBJECT -> {
                queue.add(WorkloadCache.placementKeyOf(event.object()));
                trackLabelChange(event);
            }
            case DEPENDENTS -> addWithDependents(event.object());
            case PLACEMENT -> onPlacementChanged(event);
            case APPLICATION ->
                    placementProtectedBy(key)
                            .ifPresentOrElse(queue::add, () -> addNamespace(key.namespace()));
            case ROLLOUT -> queue.add(StagedRollout.placementKey(key));
            case UNPLACED -> {
                onCapacityFreed();
                // Its pods may have got their nodes.
                cache.placement(key)
                        .filter(placement -> !placement.status().awaitingNodes().isEmpty())
                        .ifPresent(_ -> queue.add(key));
            }
            case QUOTA ->
                    workloads.placementKeysIn(key.namespace()).stream()
                            .filter(this::mayLackCapacity)
                            .forEach(queue::add);
            case CLUSTER_JOINED -> addUnlessExempt();
            case CLUSTER_LOST -> {
                var lost = new ClusterName(key.name());
                addPlacements(placement ->
                        placement.members().contains(lost)
                                || placement.status().hold().isPresent()
                                || mayLackCapacity(placement.key()));
            }
            case CAPACITY_GAINED -> onCapacityGained(event);
            case CLUSTER_CHANGED -> onClusterChanged(event);
            case OVERRIDDEN ->
                    Stream.concat(event.previous().stream(), Stream.of(event.object()))
                            .flatMap(version -> OverridePolicy.tryRead(version.content()).stream())
                            .forEach(this::addSelectedBy);
            case NAMESPACE -> queue.addAll(workloads.placementKeysIn(key.namespace()));
            case EVERYTHING -> addEverything();
        }
        return scope;
    }

    private void onPlacementChanged(WatchEvent event) {
        ResourceKey key = event.object().key();
        // A deselection is committed without a decision.
        if (!inFlight.matchesStored(key, cache.placement(key))
                || cache.placement(key).filter(Placement::lostItsPolicy).isPresent()) {
            queue.add(key);
        }
        if (WatchEventClassifier.differs(event, "spec", "clusters")) {
            track(new AffinityChange(key, workloads.labels(key)));
        }
        if (WatchEventClassifier.mayFreeCapacity(event)) {
            onCapacityFreed();
        }
    }

    private void onClusterChanged(WatchEvent event) {
        addUnlessExempt();
        // The reservation must follow a patch that starts or stops applying to the member.
        if (WatchEventClassifier.differs(event, "metadata", "labels")
                || WatchEventClassifier.differs(event, "spec")) {
            workloads.placementKeys().stream().filter(workloads::mayBePatched).forEach(queue::add);
        }
    }

    private void onCapacityGained(WatchEvent event) {
        onCapacityFreed();
        var member = new ClusterName(event.object().key().name());

        tightClusters.forEach((key, tight) -> {
            if (tight.contains(member) && !isExempt(key)) {
                queue.add(key);
            }
        });
        // No plan tells what a held or set-aside workload lacks.
        addPlacements(placement ->
                placement.status().hold().isPresent() || cache.isSkipped(placement.key()));
        // An expression can select members by their size.
        Predicate<PlacementPolicy> hasExpressions =
                policy -> PolicyLimits.expressionCost(policy.spec()) > 0;
        if (WatchEventClassifier.differs(event, "status", "allocatable")) {
            addPlacements(placement ->
                    (workloads.mayBePatched(placement.key())
                                    || cache.policyOf(placement).filter(hasExpressions).isPresent())
                            && !isExempt(placement.key()));
        }
    }

    /** Queues the placements whose stored or in-flight version passes a test. */
    private void addPlacements(Predicate<Placement> test) {
        BiConsumer<ResourceKey, Placement> visitor =
                (key, placement) -> {
                    if (test.test(placement)) {
                        queue.add(key);
                    }
                };
        cache.placements().forEach(visitor);
        inFlight.forEach(visitor);
    }

    private void addWithDependents(StoredObject object) {
        ResourceKey placement = WorkloadCache.placementKeyOf(object);
        queue.add(placement);
        changedDependencies.put(placement, object);
    }

    private void addSelectedBy(OverridePolicy policy) {
        for (ResourceKey key : workloads.placementKeys()) {
            workloads
                    .template(key)
                    .filter(template -> policy.selects(template.content()))
                    .ifPresent(_ -> queue.add(key));
        }
    }

    private boolean mayLackCapacity(ResourceKey key) {
        return cache.unplaced().contains(key)
                || capacityLimited.contains(key)
                || inFlight.contains(key);
    }

    /** Tracks both the old and the new labels, because affinity terms may match either. */
    private void trackLabelChange(WatchEvent event) {
        event.previous()
                .filter(before ->
                        !before.content().labels().equals(event.object().content().labels()))
                .ifPresent(before ->
                        Stream.of(before, event.object())
                                .map(object -> Optional.of(object.content().labels()))
                                .map(labels ->
                                        new AffinityChange(
                                                WorkloadCache.placementKeyOf(event.object()),
                                                labels))
                                .forEach(this::track));
    }

    private void track(AffinityChange change) {
        affinityChanges.add(change);
        if (affinityChanges.size() > MAX_AFFINITY_CHANGES) {
            addEverything();
        }
    }

    private void addAffectedByAffinity() {
        if (!affinityChanges.isEmpty()) {
            WorkloadAffinityIndex affinityIndex = view.affinityIndex();
            affinityChanges.forEach(change ->
                    queue.addAll(affinityIndex.affectedBy(change.placement(), change.labels())));
        }
        affinityChanges.clear();
    }

    /**
     * Queues every placement, except settled ones whose policy reschedules only on an edit.
     * Placements that are queued already stay queued.
     */
    private void addUnlessExempt() {
        if (cache.policies().values().stream().noneMatch(WorkQueue::reschedulesOnlyOnEdit)) {
            addEverything();
            return;
        }
        Stream.concat(workloads.placementKeys().stream(), cache.placements().keySet().stream())
                .filter(key -> !isExempt(key))
                .forEach(queue::add);
    }

    private static boolean reschedulesOnlyOnEdit(PlacementPolicy policy) {
        return policy.spec().replicas().rescheduling() == ReplicaRule.Rescheduling.OnEdit;
    }

    private boolean isExempt(ResourceKey key) {
        Optional<Placement> placement = inFlight.get(key).or(() -> cache.placement(key));
        return placement
                .flatMap(cache::policyOf)
                .filter(WorkQueue::reschedulesOnlyOnEdit)
                .filter(policy -> isSettled(placement.orElseThrow(), policy))
                .isPresent();
    }

    /** Returns true if all replicas are placed, and no taint such as a drain evicts any of them. */
    private boolean isSettled(Placement placement, PlacementPolicy policy) {
        return placement.status().unplaced() == 0
                && placement.status().hold().isEmpty()
                && placement.spec().clusters().stream()
                        .flatMap(share -> Stream.ofNullable(cache.members().get(share.cluster())))
                        .noneMatch(policy.spec()::isEvictedFrom);
    }

    /** Queues the objects in a namespace, and the Namespace itself. */
    private void addNamespace(Namespace namespace) {
        queue.addAll(workloads.placementKeysIn(namespace));
        if (!namespace.isNone()) {
            queue.add(
                    Placement.key(
                            new WorkloadRef("v1", "Namespace", Namespace.NONE, namespace.name())));
        }
    }

    public void addEverything() {
        affinityChanges.clear();
        queue.addAll(workloads.placementKeys());
        queue.addAll(cache.placements().keySet());
    }

    public void addAll(Collection<ResourceKey> placements) {
        queue.addAll(placements);
    }

    /** Makes a poll queue all placements that are short of capacity, after their backoff. */
    public void onCapacityFreed() {
        backoff.onCapacityFreed();
    }

    /** Removes and returns up to {@code limit} placements that are not in flight. */
    public List<ResourceKey> poll(int limit, Instant now) {
        addAffectedByAffinity();
        addWaitingForCapacity(now);
        var costs = new DecisionCostEstimator(cache, workloads, changedDependencies.keySet());
        List<ResourceKey> batch = queue.poll(Math.max(0, limit), busyKeys(), costs::estimate);
        for (ResourceKey key : batch) {
            StoredObject dependency = changedDependencies.remove(key);
            if (dependency != null) {
                queue.addAll(workloads.dependentsOf(dependency));
            }
        }
        batch.forEach(queue::remove);
        return batch;
    }

    /** Returns true if a queued placement can be polled now. */
    public boolean hasReady() {
        return queue.hasReady(busyKeys());
    }

    /**
     * Returns the placements that await a commit or a plugin. Both count against their namespace's
     * budget.
     */
    private Set<ResourceKey> busyKeys() {
        Set<ResourceKey> busy = workloads.pluginResponses().awaitingResponse();
        if (busy.isEmpty()) {
            return inFlight.keys();
        }
        busy.addAll(inFlight.keys());
        return busy;
    }

    public void remove(ResourceKey placement) {
        queue.remove(placement);
        changedDependencies.remove(placement);
    }

    /**
     * Records whether the latest plan for a placement, committed or not, was limited by capacity.
     * If it changes the clusters, queues the workload's callers and callees.
     */
    public void onDecision(ResourceKey placement, Plan plan) {
        int depth = Objects.requireNonNullElse(followDepths.remove(placement), 0);
        if (depth < MAX_FOLLOW_DEPTH && changesClusters(placement, plan)) {
            for (ResourceKey peer : view.servicePeersOf(plan.workload())) {
                if (!peer.equals(placement) && !isExempt(peer)) {
                    followDepths.put(peer, depth + 1);
                    queue.add(peer);
                }
            }
        }
        if (plan.capacityLimited()) {
            capacityLimited.add(placement);
        } else {
            capacityLimited.remove(placement);
        }
        tightClusters.compute(
                placement,
                (_, _) ->
                        plan.tightClusters().isEmpty()
                                ? null
                                : interner.intern(plan.tightClusters()));
    }

    private boolean changesClusters(ResourceKey placement, Plan plan) {
        return cache.placement(placement)
                .map(Placement::members)
                .filter(before ->
                        !before.equals(Lists.transform(plan.clusters(), ClusterReplicas::cluster)))
                .isPresent();
    }

    /** Stops retrying a dropped placement when capacity is freed. */
    public void forget(ResourceKey placement) {
        followDepths.remove(placement);
        capacityLimited.remove(placement);
        tightClusters.remove(placement);
    }

    private void addWaitingForCapacity(Instant now) {
        if (backoff.isDue(now)) {
            backoff.onRetried(cache.unplaced().size() + capacityLimited.size(), now);
            queue.addAll(cache.unplaced());
            inFlight.forEach((key, placement) -> {
                if (placement.status().unplaced() > 0) {
                    queue.add(key);
                }
            });
            queue.addAll(capacityLimited);
        }
    }

    private Optional<ResourceKey> placementProtectedBy(ResourceKey application) {
        return cache.application(application)
                .map(cached -> cached.spec().workload())
                .map(target ->
                        Placement.key(
                                new WorkloadRef(
                                        target.apiVersion(),
                                        target.kind(),
                                        application.namespace(),
                                        target.name())));
    }
}
