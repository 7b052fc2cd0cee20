package dev.portolan.chaos.control;

import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.control.Engine;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * One fault injection round. Starts a fresh cluster and a client workload, injects one fault, recovers the cluster, and verifies the nodes' state against the clients' history. The seed determines the actions, but not their exact timing.
 */
public final class Round {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration PROGRESS = Duration.ofMinutes(1);
    private static final int WRITES_BEFORE = 100;
    private static final int WRITES_AFTER = 50;

    private final Kind kind;
    private final long seed;
    private final Path folder;
    private final Optional<PreloadLibrary> library;
    private final Notes notes = new Notes();
    private final List<String> events = new ArrayList<>();
    private final List<String> anomalies = new ArrayList<>();
    private Engine engine = Engine.PORTOLAN;
    private boolean lying;
    private boolean namespaces;

    /**
 * Creates a round.
 * @param folder an empty directory, in which logs and node data remain afterwards
 * @param library the fault injection library; may be empty for kinds that do not need it
 */
    public Round(Kind kind, long seed, Path folder, Optional<PreloadLibrary> library) {
        if (kind.needsDisks() && library.isEmpty()) {
            throw new IllegalArgumentException(kind + " needs a C compiler");
        }
        this.kind = kind;
        this.seed = seed;
        this.folder = folder;
        this.library = library;
    }

    /**
 * Selects a log engine other than the default.
 */
    public Round on(Engine other) {
        engine = other;
        return this;
    }

    /**
 * Makes fsync a no-op that reports success, as if the nodes never called it. A power cut must then cause anomalies, which shows that the checks work.
 */
    public Round withLyingDisks() {
        lying = true;
        return this;
    }

    /**
 * Connects the nodes through network namespaces instead of TCP proxies. Needs root.
 */
    public Round inNamespaces() {
        namespaces = true;
        return this;
    }

    /**
 * Runs the round. Every wait has a timeout. Call at most once.
 */
    public RoundResult run() throws IOException, InterruptedException {
        long begin = System.nanoTime();
        SplittableRandom random = new SplittableRandom(seed);
        try (ChaosCluster cluster =
                new ChaosCluster(
                        folder,
                        engine,
                        namespaces ? Namespaces.create() : new Links(),
                        kind.needsDisks() ? library : Optional.empty())) {
            Workload workload = new Workload(notes, cluster::anyDoor, random.nextLong());
            try {
                if (lying) {
                    cluster.nodes().forEach(node -> cluster.disk(node).lie());
                }
                cluster.startAll();
                awaitAllReady(cluster);
                workload.begin();
                workload.awaitMore(WRITES_BEFORE, PROGRESS);
                anomalies.addAll(
                        new Strike(cluster, workload, random.split(), events).strike(kind));
                mend(cluster);
                workload.awaitMore(WRITES_AFTER, PROGRESS);
                workload.end();
                anomalies.addAll(new Verification(notes, agreedContents(cluster)).anomalies());
            } catch (StuckException e) {
                anomalies.add("stuck: " + e.getMessage());
                workload.end();
            } catch (IOException e) {
                anomalies.add("the round was aborted: " + e);
                workload.end();
            }
        }
        int operations =
                notes.registers().values().stream().mapToInt(List::size).sum()
                        + notes.lists().values().stream().mapToInt(List::size).sum();
        return new RoundResult(
                engine,
                kind,
                seed,
                notes.acknowledgedCount(),
                operations,
                Duration.ofNanos(System.nanoTime() - begin),
                events,
                anomalies);
    }

    private void mend(ChaosCluster cluster) throws IOException, InterruptedException {
        cluster.network().heal();
        for (int node : cluster.nodes()) {
            if (cluster.hasDisks()) {
                cluster.disk(node).mend();
            }
            cluster.process(node).resume();
        }
        cluster.startAll();
        try {
            awaitAllReady(cluster);
        } catch (StuckException e) {
            anomalies.add("stuck after recovery, restarting all nodes: " + e.getMessage());
            cluster.killAll();
            cluster.startAll();
            awaitAllReady(cluster);
        }
    }

    private static void awaitAllReady(ChaosCluster cluster)
            throws IOException, InterruptedException {
        for (int node : cluster.nodes()) {
            cluster.awaitReady(node, READY);
        }
    }

    /**
 * Waits until all nodes have the same state, and returns each node's contents. Writes whose responses were lost may still be in flight at first.
 */
    private Map<Integer, Map<String, ChaosCluster.Stored>> agreedContents(ChaosCluster cluster)
            throws IOException, InterruptedException {
        long end = System.nanoTime() + PROGRESS.toNanos();
        awaitAllReady(cluster);
        while (states(cluster).size() > 1) {
            if (System.nanoTime() > end) {
                anomalies.add("the nodes' states differ: " + states(cluster));
                break;
            }
            Thread.sleep(50);
        }
        Map<Integer, Map<String, ChaosCluster.Stored>> contents = new HashMap<>();
        for (int node : cluster.nodes()) {
            contents.put(node, cluster.contents(node));
        }
        return contents;
    }

    /**
 * Returns the distinct pairs of revision and checksum that the nodes report.
 */
    private static Set<String> states(ChaosCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> cluster.status(node).orElse("no response from node " + node))
                .collect(Collectors.toSet());
    }
}
