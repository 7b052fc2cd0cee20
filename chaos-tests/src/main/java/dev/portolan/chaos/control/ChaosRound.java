package dev.portolan.chaos.control;

import dev.portolan.chaos.disk.PreloadLibrary;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.LogEngine;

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
 * One fault injection round. Starts a fresh cluster and a client workload, injects one fault,
 * recovers the cluster, and verifies the nodes' state against the clients' history. The seed
 * determines the actions, but not their exact timing.
 */
public final class ChaosRound {
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(1);
    private static final int ETCD_MEMBERS = 3;
    private static final int WRITES_BEFORE_FAULT = 100;
    private static final int WRITES_AFTER_RECOVERY = 50;

    private final FaultKind kind;
    private final long seed;
    private final Path directory;
    private final Optional<PreloadLibrary> library;
    private final ClientHistory history = new ClientHistory();
    private final List<String> events = new ArrayList<>();
    private final List<String> anomalies = new ArrayList<>();
    private LogEngine engine = LogEngine.EMBEDDED;
    private boolean ignoreSyncs;
    private boolean useNamespaces;

    /**
     * Creates a round.
     *
     * @param directory an empty directory, in which logs and node data remain afterwards
     * @param library the fault injection library; may be empty for kinds that do not need it
     */
    public ChaosRound(FaultKind kind, long seed, Path directory, Optional<PreloadLibrary> library) {
        if (kind.needsPreloadLibrary() && library.isEmpty()) {
            throw new IllegalArgumentException(kind + " needs a C compiler");
        }
        this.kind = kind;
        this.seed = seed;
        this.directory = directory;
        this.library = library;
    }

    /**
     * Selects a log engine other than the default. The etcd engine needs {@code etcd} on the PATH.
     */
    public ChaosRound withEngine(LogEngine logEngine) {
        engine = logEngine;
        return this;
    }

    /**
     * Makes fsync a no-op that reports success, as if the nodes never called it. A power cut must
     * then cause anomalies, which shows that the checks work.
     */
    public ChaosRound withIgnoredSyncs() {
        ignoreSyncs = true;
        return this;
    }

    /** Connects the nodes through network namespaces instead of TCP proxies. Needs root. */
    public ChaosRound inNamespaces() {
        useNamespaces = true;
        return this;
    }

    /** Runs the round. Every wait has a timeout. Call at most once. */
    public RoundResult run() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        SplittableRandom random = new SplittableRandom(seed);
        try (ChaosCluster cluster = createCluster()) {
            ClientWorkload workload =
                    new ClientWorkload(history, cluster::randomClientAddress, random.nextLong());
            try {
                if (ignoreSyncs) {
                    cluster.nodes().forEach(node -> cluster.disk(node).ignoreSyncs());
                }
                cluster.startAll();
                cluster.awaitAllReady(READY_TIMEOUT);
                workload.start();
                workload.awaitMoreWrites(WRITES_BEFORE_FAULT, PROGRESS_TIMEOUT);
                anomalies.addAll(
                        new FaultInjector(cluster, workload, random.split(), events).inject(kind));
                recover(cluster);
                workload.awaitMoreWrites(WRITES_AFTER_RECOVERY, PROGRESS_TIMEOUT);
                workload.stop();
                anomalies.addAll(
                        new RoundVerifier(history, awaitConvergedContents(cluster))
                                .findAnomalies());
            } catch (ClusterStuckException e) {
                anomalies.add("stuck: " + e.getMessage());
            } catch (IOException e) {
                anomalies.add("the round was aborted: " + e);
            } finally {
                workload.stop();
            }
        }
        int operations =
                history.registers().values().stream().mapToInt(List::size).sum()
                        + history.lists().values().stream().mapToInt(List::size).sum();
        return new RoundResult(
                engine,
                kind,
                seed,
                history.acknowledgedCount(),
                operations,
                Duration.ofNanos(System.nanoTime() - startNanos),
                events,
                anomalies);
    }

    private ChaosCluster createCluster() throws IOException, InterruptedException {
        Optional<LocalEtcdCluster> etcd =
                engine == LogEngine.ETCD
                        ? Optional.of(
                                LocalEtcdCluster.start(Path.of("etcd"), ETCD_MEMBERS, directory))
                        : Optional.empty();
        return new ChaosCluster(
                directory,
                engine,
                useNamespaces
                        ? NamespaceNetwork.create()
                        : new ProxyNetwork(etcd.map(LocalEtcdCluster::endpoints).orElse(List.of())),
                kind.needsPreloadLibrary() ? library : Optional.empty(),
                etcd);
    }

    private void recover(ChaosCluster cluster) throws IOException, InterruptedException {
        cluster.network().heal();
        for (int node : cluster.nodes()) {
            if (cluster.hasFaultyDisks()) {
                cluster.disk(node).clearFaults();
            }
            cluster.process(node).resume();
        }
        cluster.startAll();
        try {
            cluster.awaitAllReady(READY_TIMEOUT);
        } catch (ClusterStuckException e) {
            anomalies.add("stuck after recovery, restarting all nodes: " + e.getMessage());
            cluster.killAll();
            cluster.startAll();
            cluster.awaitAllReady(READY_TIMEOUT);
        }
    }

    /**
     * Waits until all nodes have the same state, and returns each node's contents. Writes whose
     * responses were lost may still be in flight at first.
     */
    private Map<Integer, Map<String, ChaosCluster.StoredValue>> awaitConvergedContents(
            ChaosCluster cluster) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + PROGRESS_TIMEOUT.toNanos();
        cluster.awaitAllReady(READY_TIMEOUT);
        while (distinctStates(cluster).size() > 1) {
            if (System.nanoTime() > deadlineNanos) {
                anomalies.add("the nodes' states differ: " + distinctStates(cluster));
                break;
            }
            Thread.sleep(50);
        }
        Map<Integer, Map<String, ChaosCluster.StoredValue>> contents = new HashMap<>();
        for (int node : cluster.nodes()) {
            contents.put(node, cluster.contents(node));
        }
        return contents;
    }

    /** Returns the distinct pairs of revision and checksum that the nodes report. */
    private static Set<String> distinctStates(ChaosCluster cluster) {
        return cluster.nodes().stream()
                .map(node -> cluster.status(node).orElse("no response from node " + node))
                .collect(Collectors.toSet());
    }
}
