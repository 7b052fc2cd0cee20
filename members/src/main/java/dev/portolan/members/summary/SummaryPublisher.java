package dev.portolan.members.summary;

import com.google.common.collect.Comparators;

import dev.portolan.members.agent.AgentPauseGate;
import dev.portolan.members.connect.FailureLog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.members.informer.InformerCacheBudget;
import dev.portolan.members.informer.MemberWatches;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The agent's loop that counts the nodes and pods of its cluster, and publishes their summary. A
 * heartbeat vouches for the content, so after a failure it waits for its watches to resume.
 */
public final class SummaryPublisher {
    private static final Logger LOG = LoggerFactory.getLogger(SummaryPublisher.class);

    /** The time in which changes join one summary. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);

    /** The limit of the load on the member's etcd, and on the leader. */
    private static final int BYTES_PER_SECOND = 100_000;

    /** The leader waits for two summaries before a single writer starts elsewhere. */
    private static final int QUICK_HEARTBEATS = 3;

    /** Exceeds the longest backoff of a watch, which gives no sign when it has resumed. */
    private static final Duration RESUME_TIME = Duration.ofSeconds(7);

    private static final Duration DISCOVERY_INTERVAL = Duration.ofMinutes(1);

    private final MemberConnection connection;
    private final Consumer<Document> apply;
    private final Duration heartbeatInterval;
    private final Semaphore changes = new Semaphore(0);
    private final SummaryWatches source;
    private final MemberWatches published;
    private final SummaryWriter writer = new SummaryWriter(UUID.randomUUID().toString());
    private final FailureLog failures = new FailureLog(LOG, "summary");

    private long discoveryDueNanos = System.nanoTime();
    private long heartbeatDueNanos = System.nanoTime();
    private int quickHeartbeats;
    private boolean hasFailed;

    /**
     * @param apply writes a ConfigMap, or throws a {@link MemberException}
     * @param cacheBytes the memory for the records of nodes and pods
     */
    public SummaryPublisher(
            MemberConnection connection,
            Consumer<Document> apply,
            Duration heartbeatInterval,
            long cacheBytes) {
        this.connection = connection;
        this.apply = apply;
        this.heartbeatInterval = heartbeatInterval;
        source =
                new SummaryWatches(
                        new MemberWatches(
                                connection,
                                () -> new InformerCacheBudget(cacheBytes, new FleetCacheUsage())),
                        /* keepsIdentities= */ false,
                        this::wake);
        published = new MemberWatches(connection, new FleetCacheUsage());
    }

    private void wake() {
        if (changes.availablePermits() == 0) {
            changes.release();
        }
    }

    /** Runs until the thread is interrupted. It survives failures of the API server. */
    public void run(AgentPauseGate gate) throws InterruptedException {
        try (source;
                published) {
            while (true) {
                gate.awaitRunning();
                changes.drainPermits();
                try {
                    Thread.sleep(publishIfDue());
                } catch (RuntimeException e) { // The end of the agent would also end its tunnel.
                    failures.failed(e);
                    hasFailed = true;
                    Thread.sleep(heartbeatInterval);
                }
                var _ =
                        changes.tryAcquire(
                                Math.max(
                                        heartbeatDueNanos - System.nanoTime(), MIN_PAUSE.toNanos()),
                                TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Returns the pause that the writes call for. */
    private Duration publishIfDue() {
        // An overflowed cache is listed again only once in each interval.
        if ((hasFailed && !source.watches().hasOverflowed())
                || System.nanoTime() - discoveryDueNanos >= 0) {
            discover();
        }
        source.watches()
                .listFailure()
                .or(published::listFailure)
                .ifPresent(failure -> {
                    throw MemberException.refused(connection.member(), failure.message());
                });
        if (hasFailed) {
            hasFailed = false;
            return RESUME_TIME;
        }
        Map<ResourceKey, Document> live = published.complete(ResourceType.CONFIG_MAPS).orElse(null);
        MemberSummary summary = source.next().orElse(null);
        if (live == null || summary == null) {
            return MIN_PAUSE;
        }
        if (writer.update(summary)) {
            quickHeartbeats = QUICK_HEARTBEATS;
            heartbeatDueNanos = System.nanoTime();
        }
        if (System.nanoTime() - heartbeatDueNanos < 0) {
            return MIN_PAUSE;
        }
        List<Document> writes = writer.writes(live);
        writes.forEach(apply);
        failures.succeeded();
        Duration interval =
                quickHeartbeats > 0 ? heartbeatInterval.dividedBy(10) : heartbeatInterval;
        quickHeartbeats = Math.max(0, quickHeartbeats - 1);
        heartbeatDueNanos = System.nanoTime() + interval.toNanos();
        long bytes = writes.stream().mapToLong(SummaryFormat::encodedBytes).sum();
        return Comparators.min(
                heartbeatInterval, MIN_PAUSE.plusMillis(bytes * 1000 / BYTES_PER_SECOND));
    }

    /** Only a new list recovers the pods that were dropped for lack of memory. */
    private void discover() {
        if (source.watches().hasOverflowed() || source.watches().budget().shouldRelist()) {
            source.close();
        }
        // A watch that has lost its permission retries in silence.
        for (String type : List.of("nodes", "pods")) {
            connection
                    .api()
                    .requireSuccess(
                            "list " + type, connection.api().get("api/v1/" + type + "?limit=1"));
        }
        connection.discover();
        discoveryDueNanos = System.nanoTime() + DISCOVERY_INTERVAL.toNanos();
        source.start();
        published.watch(
                ResourceType.CONFIG_MAPS,
                SummaryFormat.SCOPE,
                MemberWatches.SyncRequirement.REQUIRED,
                () -> {});
    }
}
