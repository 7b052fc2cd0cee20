package dev.portolan.chaos.control;

import static dev.portolan.chaos.control.ChaosCluster.INITIAL_NODES;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.control.engines.LogEngine;
import dev.portolan.control.store.FileSnapshotStore;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.version.PortolanVersion;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;

/**
 * Replaces three control node processes with a {@link LaterBuild} under writes, goes back, upgrades
 * again and finishes. Each replacement is a {@code kill -9}.
 */
@Tag("long")
class RollingUpgradeIT {
    private static final Logger LOG = LoggerFactory.getLogger(RollingUpgradeIT.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(2);
    private static final int WRITES_PER_STEP = 30;
    private static final String LATER_VERSION = LaterBuild.versionAfter(PortolanVersion.CURRENT);

    @TempDir private static Path laterBuild;
    @TempDir private Path directory;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;
    private ChaosCluster cluster;

    @BeforeAll
    static void compileLaterBuild() throws IOException {
        LaterBuild.compile(laterBuild, LATER_VERSION);
    }

    @ParameterizedTest
    @EnumSource(names = {"EMBEDDED", "ETCD"})
    void losesNoWriteAndCanGoBackUntilTheUpgradeIsFinished(LogEngine engine) throws Exception {
        try (var _ = createCluster(engine)) {
            cluster.startAll();
            cluster.awaitAllReady(TIMEOUT);
            var writer = new FutureTask<>(this::writeUntilStopped);
            Thread.startVirtualThread(writer);
            try {
                upgradeAndGoBack();
                upgradeAndFinish();
                if (engine == LogEngine.EMBEDDED) {
                    assertThat(directory.resolve("node-1.log"))
                            .content()
                            .contains(LaterBuild.NEW_PROTOCOL + "Raft");
                }
                assertThatTheOlderBuildExits(1);
                compact(2);
                assertThatTheOlderBuildExits(2);
            } finally {
                stopped = true;
            }
            LOG.info("event=upgraded sent={} acknowledged={}", writer.get(), acknowledged.size());

            cluster.awaitAllReady(TIMEOUT);
            for (int node : INITIAL_NODES) {
                assertThat(cluster.contents(node).keySet()).containsAll(acknowledged);
            }
            eventually(() ->
                    assertThat(cluster.status(1))
                            .isPresent()
                            .isEqualTo(cluster.status(2))
                            .isEqualTo(cluster.status(3)));
        }
    }

    @Test
    void aNewClusterStartsAtTheHighestLevel() throws Exception {
        try (var _ = createCluster(LogEngine.EMBEDDED)) {
            INITIAL_NODES.forEach(
                    node -> cluster.process(node).setOverlay(Optional.of(laterBuild)));
            cluster.startAll();
            cluster.awaitAllReady(TIMEOUT);

            awaitNewLevel();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFollowerDownloadsASnapshotFromTheOtherBuild(boolean followerIsLater) throws Exception {
        try (var _ = createCluster(LogEngine.EMBEDDED)) {
            cluster.startAll();
            cluster.awaitAllReady(TIMEOUT);
            awaitVersion(3, PortolanVersion.CURRENT);
            for (int node : followerIsLater ? List.of(3) : List.of(1, 2)) {
                restart(node, Optional.of(laterBuild));
                cluster.awaitReady(node, TIMEOUT);
                awaitVersion(node, LATER_VERSION);
            }

            assertThat(new LaggingFollowerFault(cluster, new ArrayList<>()).inject(3)).isEmpty();
        }
    }

    private void upgradeAndGoBack() throws Exception {
        awaitVersion(2, PortolanVersion.CURRENT);
        awaitVersion(3, PortolanVersion.CURRENT);
        replace(1, Optional.of(laterBuild));
        assertThat(call(2, "finish"))
                .startsWith("refused")
                .contains("node-2 runs " + PortolanVersion.CURRENT, "node-3 runs ")
                .doesNotContain("node-1");
        replace(2, Optional.of(laterBuild));
        replace(3, Optional.of(laterBuild));
        // Node 2 goes back on a snapshot of the later build, and the others on its log.
        compact(2);
        for (int node : INITIAL_NODES) {
            replace(node, Optional.empty());
        }
    }

    private void upgradeAndFinish() throws Exception {
        for (int node : INITIAL_NODES) {
            replace(node, Optional.of(laterBuild));
        }
        assertThat(call(3, "level")).isEqualTo(Integer.toString(LaterBuild.LEVEL - 1));
        assertThat(cluster.contents(3)).doesNotContainKey("stamp-node-1");

        assertThat(call(3, "finish")).isEqualTo("done " + LaterBuild.LEVEL);
        awaitNewLevel();
    }

    /** Each node proposes the new command once it has seen the level. */
    private void awaitNewLevel() {
        for (int node : INITIAL_NODES) {
            eventually(() -> assertThat(call(1, "read stamp-node-" + node)).startsWith("found"));
        }
    }

    private void assertThatTheOlderBuildExits(int node) throws Exception {
        restart(node, Optional.empty());
        String cause = cluster.process(node).awaitExit(TIMEOUT).orElseThrow();
        LOG.info("event=older-build-exited cause=\"{}\"", cause);
        assertThat(cause)
                .contains(
                        "the control cluster is at feature level " + LaterBuild.LEVEL,
                        "start a newer version on this node");
        replace(node, Optional.of(laterBuild));
    }

    private void replace(int node, Optional<Path> overlay) throws Exception {
        restart(node, overlay);
        cluster.awaitReady(node, TIMEOUT);
        awaitVersion(node, overlay.isPresent() ? LATER_VERSION : PortolanVersion.CURRENT);
        awaitWrites();
    }

    private void restart(int node, Optional<Path> overlay) throws Exception {
        cluster.process(node).kill();
        cluster.process(node).setOverlay(overlay);
        cluster.start(node);
    }

    /** Waits for the snapshot only on the embedded engine. On etcd, writes can displace it. */
    private void compact(int node) throws Exception {
        File snapshots =
                cluster.dataDirectory(node).resolve(FileSnapshotStore.DIRECTORY_NAME).toFile();
        String[] before = snapshots.list();
        call(node, "compact");
        if (cluster.engine() == LogEngine.EMBEDDED) {
            eventually(() -> assertThat(snapshots.list()).isNotEqualTo(before));
        }
        awaitWrites();
    }

    private void awaitVersion(int node, String version) {
        eventually(() ->
                assertThat(call(node, "version " + ChaosCluster.name(node))).isEqualTo(version));
    }

    private void awaitWrites() {
        int before = acknowledged.size();
        eventually(() -> assertThat(acknowledged.size()).isGreaterThan(before + WRITES_PER_STEP));
    }

    /** Creates keys through each node in turn, and returns the number of attempts. */
    private int writeUntilStopped() throws InterruptedException {
        int attempts = 0;
        while (!stopped) {
            String key = "key-" + attempts;
            int node = INITIAL_NODES.get(attempts++ % INITIAL_NODES.size());
            try {
                if (cluster.call(node, "create " + key + " v", WRITE_TIMEOUT)
                        .getFirst()
                        .equals("written")) {
                    acknowledged.add(key);
                }
            } catch (IOException e) {
                LOG.debug("event=write-not-acknowledged key={}", key, e);
            }
            Thread.sleep(10);
        }
        return attempts;
    }

    private String call(int node, String request) throws IOException {
        return String.join(" ", cluster.call(node, request, TIMEOUT));
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(TIMEOUT).untilAsserted(assertion);
    }

    private ChaosCluster createCluster(LogEngine engine) throws Exception {
        Optional<LocalEtcdCluster> etcd =
                engine == LogEngine.ETCD
                        ? Optional.of(
                                LocalEtcdCluster.start(
                                        ExternalPrograms.require("etcd"), 1, directory))
                        : Optional.empty();
        var network = new ProxyNetwork(etcd.map(LocalEtcdCluster::endpoints).orElse(List.of()));
        cluster = new ChaosCluster(directory, engine, network, Optional.empty(), etcd);
        return cluster;
    }
}
