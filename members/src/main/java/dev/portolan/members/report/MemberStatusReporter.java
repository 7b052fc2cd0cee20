package dev.portolan.members.report;

import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.LoopDebouncer;
import dev.portolan.members.connect.LoopSignal;
import dev.portolan.members.observe.MemberStatusCache;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Gatherers;

/**
 * The leader's loop that writes the observed state of member clusters to the store, and the only
 * writer of that state. It runs whenever the {@link MemberStatusCache} or the store changes. Every
 * write has a revision precondition; after a conflict, the loop plans again.
 */
public final class MemberStatusReporter {
    private static final Logger LOG = LoggerFactory.getLogger(MemberStatusReporter.class);

    /** The minimum delay before a pass, so that one pass handles a burst of changes. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    /** Writes that share one log entry, and so one fsync and one round of replication. */
    private static final int BATCH_SIZE = 32;

    private static final Duration MAX_DEBOUNCE = Duration.ofMillis(750);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);

    private final ResourceStore store;
    private final Leadership leadership;
    private final MemberStatusCache statusCache;
    private final FederationSnapshotCache snapshots;
    private final StatusReportPlanner planner;
    private final SkippedObjectReporter setAside;
    private final Duration resyncInterval;
    private final InstantSource clock;
    private final LoopSignal wakeSignal = new LoopSignal();
    private final LoopDebouncer debouncer = new LoopDebouncer(BATCH_DELAY, MAX_DEBOUNCE);

    /** The longest wait for the next pass. Only the thread in {@link #run} uses it. */
    private Duration nextPassIn;

    public MemberStatusReporter(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            MemberStatusCache statusCache,
            FederationSnapshotCache snapshots,
            FederationUid federation,
            MembersOptions options,
            InstantSource clock) {
        this.store = store;
        this.leadership = leadership;
        this.statusCache = statusCache;
        this.snapshots = snapshots;
        this.setAside =
                new SkippedObjectReporter(
                        events,
                        (key, cause) -> LOG.warn("event=set-aside object=\"{}\"", key, cause));
        this.planner = new StatusReportPlanner(federation, options, setAside);
        this.resyncInterval = options.resyncInterval();
        this.nextPassIn = resyncInterval;
        this.clock = clock;
        statusCache.addListener((_, _) -> wakeSignal.raise());
    }

    /** Requests a pass after a change in the store. */
    public void wake() {
        wakeSignal.raise();
    }

    /** Runs until it is interrupted. */
    public void run() {
        try {
            while (true) {
                wakeSignal.await(nextPassIn);
                nextPassIn = resyncInterval;
                debouncer.beforePass();
                if (leadership.leaderTerm().isPresent() && !reconcile()) {
                    Thread.sleep(RETRY_DELAY);
                    wakeSignal.raise();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=reporter-stopped");
        }
    }

    /**
     * Runs one pass. Returns false after an error; a conflict is not an error and only requests
     * another pass.
     */
    private boolean reconcile() {
        try {
            FederationSnapshot snapshot = snapshots.get();
            Instant now = clock.instant();
            List<Write> writes = planner.plan(snapshot, statusCache.all(), now);
            var latencies =
                    snapshot.members().values().stream()
                            .flatMap(member -> member.cluster().status().latency().stream());
            nextPassIn = LatencyDamping.untilNextHoldEnds(latencies, now, resyncInterval);
            debouncer.afterPass();
            if (!writeAll(writes, store::write, this::reportTooLarge)) {
                wakeSignal.raise();
            }
            if (!writes.isEmpty()) {
                snapshots.invalidate();
            }
            return true;
        } catch (StoreException e) {
            LOG.warn(
                    "event=report-not-written reason={} message=\"{}\"",
                    e.reason(),
                    e.getMessage());
            snapshots.invalidate();
            return false;
        } catch (RuntimeException e) {
            LOG.error("event=report-failed", e);
            snapshots.invalidate();
            return false;
        }
    }

    private void reportTooLarge(ResourceKey key, StoreException cause) {
        store.get(key, ReadConsistency.LOCAL)
                .ifPresentOrElse(
                        object -> setAside.report(object, cause),
                        () -> LOG.warn("event=report-too-large object=\"{}\"", key));
    }

    /**
     * Writes in order and in batches. A conflict on a MemberCluster ends the pass: the Placement
     * statuses that follow would release the reservations of started pods, while the member's stale
     * status still shows their capacity as free.
     *
     * @return true if no write had a conflict
     */
    public static boolean writeAll(
            List<Write> writes,
            Function<List<Write>, WriteOutcome> store,
            BiConsumer<ResourceKey, StoreException> onTooLarge) {
        boolean allWritten = true;
        for (var batch : writes.stream().gather(Gatherers.windowFixed(BATCH_SIZE)).toList()) {
            if (batch.size() > 1 && tryWriteBatch(batch, store)) {
                continue;
            }
            for (Write write : batch) {
                WriteOutcome outcome;
                try {
                    outcome = store.apply(List.of(write));
                } catch (StoreException e) {
                    if (e.reason() != StoreException.Reason.TOO_LARGE) {
                        throw e;
                    }
                    onTooLarge.accept(write.key(), e);
                    continue;
                }
                if (!(outcome instanceof WriteOutcome.Written)) {
                    LOG.debug("event=report-conflict outcome=\"{}\"", outcome);
                    allWritten = false;
                    if (write.key().type().equals(ResourceType.MEMBER_CLUSTERS)) {
                        return false;
                    }
                }
            }
        }
        return allWritten;
    }

    /**
     * Writes a batch as one transaction. Returns false if nothing was written; the caller then
     * writes each object separately.
     */
    private static boolean tryWriteBatch(
            List<Write> writes, Function<List<Write>, WriteOutcome> store) {

        try {
            return writes.stream().map(Write::key).distinct().count() == writes.size()
                    && store.apply(writes) instanceof WriteOutcome.Written;
        } catch (StoreException e) {
            if (e.reason() == StoreException.Reason.TOO_LARGE) {
                return false;
            }
            throw e;
        }
    }
}
