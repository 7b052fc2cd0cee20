package dev.portolan.members.report;

import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.Debounce;
import dev.portolan.members.connect.Signal;
import dev.portolan.members.observe.FleetBoard;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.resource.ReadLevel;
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
 * The leader's loop that writes the observed state of member clusters to the store, and the only writer of that state. It runs whenever the {@link FleetBoard} or the store changes. Every write has a revision precondition; after a conflict, the loop plans again.
 */
public final class Reporter {
    private static final Logger LOG = LoggerFactory.getLogger(Reporter.class);

    /**
 * The minimum delay before a pass, so that one pass handles a burst of changes.
 */
    private static final Duration GATHER = Duration.ofMillis(20);

    /** Transactions that share one log entry, and so one fsync and one round of replication. */
    private static final int BATCH_SIZE = 32;

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(750);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(500);

    private final ResourceStore store;
    private final Leadership leadership;
    private final FleetBoard board;
    private final PictureSource pictures;
    private final ReportPlanner planner;
    private final SetAsideEvents setAside;
    private final Duration resync;
    private final InstantSource clock;
    private final Signal signal = new Signal();
    private final Debounce debounce = new Debounce(GATHER, LONGEST_PAUSE);

    /** The longest wait for the next pass. Only the thread in {@link #run} uses it. */
    private Duration nextPassIn;

    public Reporter(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            FleetBoard board,
            PictureSource pictures,
            FederationUid federation,
            MembersOptions options,
            InstantSource clock) {
        this.store = store;
        this.leadership = leadership;
        this.board = board;
        this.pictures = pictures;
        this.setAside =
                new SetAsideEvents(
                        events,
                        (key, cause) -> LOG.warn("event=set_aside object=\"{}\"", key, cause));
        this.planner = new ReportPlanner(federation, options, setAside);
        this.resync = options.resync();
        this.nextPassIn = resync;
        this.clock = clock;
        board.onChange((_, _) -> signal.raise());
    }

    /**
 * Requests a pass after a change in the store.
 */
    public void raise() {
        signal.raise();
    }

    /** Runs until it is interrupted. */
    public void run() {
        try {
            while (true) {
                signal.await(nextPassIn);
                nextPassIn = resync;
                debounce.beforePass();
                if (leadership.leading().isPresent() && !pass()) {
                    Thread.sleep(PAUSE_AFTER_FAILURE);
                    signal.raise();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("event=reporter-stopped");
        }
    }

    /**
 * Runs one pass. Returns false after an error; a conflict is not an error and only requests another pass.
 */
    private boolean pass() {
        try {
            FederationPicture picture = pictures.get();
            Instant now = clock.instant();
            List<List<Write>> transactions = planner.plan(picture, board.all(), now);
            var latencies =
                    picture.members().values().stream()
                            .flatMap(member -> member.cluster().status().latency().stream());
            nextPassIn = LatencyDamping.untilNextHoldEnds(latencies, now, resync);
            debounce.afterPass();
            if (!writeAll(transactions, store::write, this::reportTooLarge)) {
                signal.raise();
            }
            if (!transactions.isEmpty()) {
                pictures.invalidate();
            }
            return true;
        } catch (StoreException e) {
            LOG.warn(
                    "event=report-not-written reason={} message=\"{}\"",
                    e.reason(),
                    e.getMessage());
            pictures.invalidate();
            return false;
        } catch (RuntimeException e) {
            LOG.error("event=report-failed", e);
            pictures.invalidate();
            return false;
        }
    }

    private void reportTooLarge(ResourceKey key, StoreException cause) {
        store.get(key, ReadLevel.LOCAL)
                .ifPresentOrElse(
                        object -> setAside.report(object, cause),
                        () -> LOG.warn("event=report-too-large object=\"{}\"", key));
    }

    /**
 * Writes in order and in batches. A conflict on a MemberCluster ends the pass: if Placements were written after it, the capacity that their pods use would still look free.
 * @return true if no transaction had a conflict
 */
    static boolean writeAll(
            List<List<Write>> transactions,
            Function<List<Write>, WriteOutcome> store,
            BiConsumer<ResourceKey, StoreException> tooLarge) {
        boolean all = true;
        for (var batch : transactions.stream().gather(Gatherers.windowFixed(BATCH_SIZE)).toList()) {
            if (batch.size() > 1 && writeTogether(batch, store)) {
                continue;
            }
            for (List<Write> transaction : batch) {
                WriteOutcome outcome;
                try {
                    outcome = store.apply(transaction);
                } catch (StoreException e) {
                    if (e.reason() != StoreException.Reason.TOO_LARGE) {
                        throw e;
                    }
                    tooLarge.accept(transaction.getFirst().key(), e);
                    continue;
                }
                if (!(outcome instanceof WriteOutcome.Written)) {
                    LOG.debug("event=report-conflict outcome=\"{}\"", outcome);
                    all = false;
                    if (transaction.stream().anyMatch(Reporter::isOfMember)) {
                        return false;
                    }
                }
            }
        }
        return all;
    }

    /**
 * Writes a batch as one transaction. Returns false if nothing was written; the caller then writes each transaction separately.
 */
    private static boolean writeTogether(
            List<List<Write>> batch, Function<List<Write>, WriteOutcome> store) {
        List<Write> writes = batch.stream().flatMap(List::stream).toList();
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

    private static boolean isOfMember(Write write) {
        return write.key().type().equals(ResourceType.MEMBER_CLUSTERS);
    }
}
