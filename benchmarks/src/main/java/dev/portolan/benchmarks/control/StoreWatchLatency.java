package dev.portolan.benchmarks.control;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.InProcessCluster;
import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.benchmarks.ResultRow;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.LocalControlCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A benchmark of the delay from a write's acknowledgement to its watch event, on the leader and on
 * a follower. An event that precedes the acknowledgement counts as zero.
 */
final class StoreWatchLatency {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int WRITES_PER_SECOND = 200;
    private static final int WRITERS = 4;

    /** A listener that records the {@link System#nanoTime} at which each revision arrives. */
    private static final class ArrivalRecorder implements WatchListener {
        private final Map<Long, Long> nanosByRevision = new ConcurrentHashMap<>();

        @Override
        public void onEvents(List<WatchEvent> events) {
            long now = System.nanoTime();
            events.forEach(event -> nanosByRevision.put(event.object().revision().value(), now));
        }

        @Override
        public void onClosed(StoreException reason) {
            throw new IllegalStateException("the watch was closed", reason);
        }
    }

    private StoreWatchLatency() {}

    static List<ResultRow> measure(Path directory, boolean quick) throws Exception {
        try (LocalControlCluster cluster = InProcessCluster.start(3, directory)) {
            cluster.awaitReady(TIMEOUT);
            ControlNode leader = BenchmarkPoller.until(TIMEOUT, "a leader", cluster::leader);
            ControlNode follower =
                    cluster.nodes().stream()
                            .filter(node -> !node.equals(leader))
                            .findFirst()
                            .orElseThrow();
            ArrivalRecorder leaderArrivals = new ArrivalRecorder();
            ArrivalRecorder followerArrivals = new ArrivalRecorder();
            Map<Long, Long> acknowledged = new ConcurrentHashMap<>();
            for (int i = 0; i < WRITERS; i++) {
                leader.store().write(Write.create(key(i), value(-1)));
            }
            Duration warmUp = Duration.ofSeconds(quick ? 1 : 5);
            Duration duration = Duration.ofSeconds(quick ? 2 : 20);
            long measureFrom = System.nanoTime() + warmUp.toNanos();
            LoadGenerator.Operation write =
                    (worker, number) -> {
                        var update = new Write.Update(key(worker), value(number), Optional.empty());
                        if (leader.store().write(update) instanceof WriteOutcome.Written written) {
                            long now = System.nanoTime();
                            if (now > measureFrom) {
                                acknowledged.put(written.revision().value(), now);
                            }
                        }
                    };
            try (var atLeader = watch(leader, leaderArrivals);
                    var atFollower = watch(follower, followerArrivals)) {
                LoadGenerator.runAtRate(WRITES_PER_SECOND, WRITERS, warmUp, duration, write);
                for (ArrivalRecorder arrivals : List.of(leaderArrivals, followerArrivals)) {
                    Set<Long> arrived = arrivals.nanosByRevision.keySet();
                    BenchmarkPoller.untilTrue(
                            TIMEOUT,
                            Duration.ofMillis(50),
                            "the last events",
                            () -> arrived.containsAll(acknowledged.keySet()));
                }
            }
            return List.of(
                    row("the same node", lags(acknowledged, leaderArrivals), 5),
                    row("a follower", lags(acknowledged, followerArrivals), 15));
        }
    }

    private static ResultRow row(String location, LoadGenerator.Result lags, double goalMillis) {
        String label =
                "acknowledged write to watch event at %s, p99, %s writes/s"
                        .formatted(location, WRITES_PER_SECOND);
        return ResultRow.atMost(label, lags.quantileMillis(0.99), "ms", goalMillis);
    }

    private static LoadGenerator.Result lags(
            Map<Long, Long> acknowledged, ArrivalRecorder arrivalRecorder) {
        List<Long> nanos = new ArrayList<>();
        acknowledged.forEach((revision, acknowledgedAt) -> {
            long arrivedAt = arrivalRecorder.nanosByRevision.getOrDefault(revision, acknowledgedAt);
            nanos.add(Math.max(0, arrivedAt - acknowledgedAt));
        });
        return new LoadGenerator.Result(WRITES_PER_SECOND, nanos.stream().sorted().toList());
    }

    private static ResourceStore.Subscription watch(ControlNode node, WatchListener listener) {
        return node.store()
                .watch(
                        List.of(ResourceType.CONFIG_MAPS),
                        new Namespace("bench"),
                        node.store().revision(),
                        listener);
    }

    private static ResourceKey key(int worker) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, new Namespace("bench"), "w" + worker);
    }

    private static Document value(long number) {
        return Document.parse("{\"data\":{\"n\":\"" + number + "\"}}");
    }
}
