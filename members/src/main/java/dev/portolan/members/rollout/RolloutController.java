package dev.portolan.members.rollout;

import dev.portolan.members.FederationUid;
import dev.portolan.members.connect.LoopDebouncer;
import dev.portolan.members.connect.LoopSignal;
import dev.portolan.members.observe.MemberStatusCache;
import dev.portolan.members.report.FederationSnapshotCache;
import dev.portolan.members.staging.StagedWorkload;
import dev.portolan.members.staging.Staging;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.Rollout;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The leader's loop that drives staged rollouts. It runs when the store or a member changes, and
 * when a soak time, deadline or window is due. Every write of a Rollout has a revision
 * precondition.
 */
public final class RolloutController {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutController.class);

    private static final Duration BATCH_DELAY = Duration.ofMillis(5);
    private static final Duration MAX_DEBOUNCE = Duration.ofMillis(250);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    private static final Duration RESYNC_INTERVAL = Duration.ofSeconds(30);

    /** A namespace with more changes waits for the next pass, so that it delays no rollback. */
    private static final int MAX_WRITES_PER_NAMESPACE = 16;

    private final RolloutWriter writer;
    private final Leadership leadership;
    private final EventSink events;
    private final MemberStatusCache statusCache;
    private final FederationSnapshotCache snapshots;
    private final FederationUid federation;
    private final InstantSource clock;
    private final SkippedObjectReporter setAside;
    private final LoopSignal signal = new LoopSignal();

    // Only the thread in run() uses the rest.
    private Optional<Term> term = Optional.empty();
    private @Nullable RolloutReconciler reconciler;
    private Set<ResourceKey> knownRollouts = Set.of();
    private final Set<Namespace> toSweep = new HashSet<>();
    private final Map<Namespace, ResourceKey> resumeAfter = new HashMap<>();

    /**
     * @param limitedStore the store under the storage quotas, for the snapshots of versions
     */
    public RolloutController(
            ResourceStore store,
            ResourceStore limitedStore,
            Leadership leadership,
            EventSink events,
            MemberStatusCache statusCache,
            FederationSnapshotCache snapshots,
            FederationUid federation,
            InstantSource clock) {
        this.writer = new RolloutWriter(store, limitedStore);
        this.leadership = leadership;
        this.events = events;
        this.statusCache = statusCache;
        this.snapshots = snapshots;
        this.federation = federation;
        this.clock = clock;
        this.setAside =
                new SkippedObjectReporter(
                        events,
                        (key, cause) -> LOG.warn("event=set-aside object=\"{}\"", key, cause));
        statusCache.addListener((_, _) -> signal.raise());
    }

    /** Requests a pass after a change in the store. */
    public void wake() {
        signal.raise();
    }

    /** Runs until it is interrupted. */
    public void run() {
        var debouncer = new LoopDebouncer(BATCH_DELAY, MAX_DEBOUNCE);
        try {
            while (true) {
                debouncer.beforePass();
                Instant wakeAt = tryPass();
                debouncer.afterPass();
                signal.await(Duration.between(clock.instant(), wakeAt).plusMillis(1));
            }
        } catch (InterruptedException e) {
            LOG.debug("event=rollouts-stopped");
        }
    }

    /** Returns the latest time for the next pass. */
    private Instant tryPass() {
        Instant now = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        try {
            followLeadership(now);
            return reconciler == null ? now.plus(RESYNC_INTERVAL) : pass(reconciler, now);
        } catch (StoreException e) {
            LOG.warn(
                    "event=rollout-not-written reason={} message=\"{}\"",
                    e.reason(),
                    e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("event=rollout-failed", e);
        }
        snapshots.invalidate();
        return now.plus(RETRY_DELAY);
    }

    private void followLeadership(Instant now) {
        Optional<Term> current = leadership.leaderTerm();
        if (!current.equals(term)) {
            term = current;
            reconciler =
                    current.isEmpty()
                            ? null
                            : new RolloutReconciler(
                                    writer, new CopyInspector(federation), events, setAside, now);
            // An earlier leader may have stopped between a snapshot and its Rollout.
            toSweep.add(Namespace.NONE);
        }
    }

    private Instant pass(RolloutReconciler steps, Instant now) {
        var pass = new RolloutReconciler.Pass(snapshots.get(), statusCache.all(), now);
        Staging staging = pass.snapshot().staging();
        steps.startPass(pass);
        Instant wakeAt = now.plus(RESYNC_INTERVAL);
        Map<Namespace, Integer> writes = new HashMap<>();
        Map<Namespace, ResourceKey> done = new HashMap<>(resumeAfter);
        resumeAfter.clear();
        for (StagedWorkload workload : staging.workloads().values()) {
            ResourceKey key = workload.template().key();
            Namespace namespace = key.namespace();
            ResourceKey last = done.get(namespace);
            if (resumeAfter.containsKey(namespace) || (last != null && key.compareTo(last) <= 0)) {
                wakeAt = now;
                continue;
            }
            RolloutReconciler.Result result = reconcile(steps, workload, pass);
            wakeAt = result.wakeAt().filter(wakeAt::isAfter).orElse(wakeAt);
            if (result.attemptedWrite()
                    && writes.merge(namespace, 1, Integer::sum) == MAX_WRITES_PER_NAMESPACE) {
                resumeAfter.put(namespace, key);
            }
        }
        toSweep.addAll(writes.keySet());
        cleanUp(staging);
        if (writes.isEmpty()) {
            return wakeAt;
        }
        snapshots.invalidate();
        return now;
    }

    private RolloutReconciler.Result reconcile(
            RolloutReconciler steps, StagedWorkload workload, RolloutReconciler.Pass pass) {
        try {
            return workload.rule()
                    .map(rule -> steps.reconcile(workload, rule, pass))
                    .orElse(RolloutReconciler.Result.IDLE);
        } catch (RuntimeException e) {
            if (e instanceof StoreException failure && !RolloutWriter.isRefusal(failure)) {
                throw e;
            }
            setAside.report(workload.template(), e);
            return RolloutReconciler.Result.IDLE;
        }
    }

    /** Deletes the Rollouts of workloads that are no longer staged, and unused snapshots. */
    private void cleanUp(Staging staging) {
        Set<ResourceKey> wanted =
                staging.workloads().values().stream()
                        .map(workload -> Rollout.key(workload.placement().key()))
                        .collect(Collectors.toSet());
        for (StoredObject rollout : staging.rollouts()) {
            if (!wanted.contains(rollout.key())) {
                writer.delete(rollout);
                toSweep.add(rollout.key().namespace());
            }
        }
        knownRollouts.stream()
                .filter(key -> !wanted.contains(key))
                .forEach(key -> toSweep.add(key.namespace()));
        knownRollouts = wanted;
        toSweep.forEach(writer::sweep);
        toSweep.clear();
    }
}
