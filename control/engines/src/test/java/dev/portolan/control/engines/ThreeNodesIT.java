package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.ResourceStoreContract;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs the store contract against a follower of a three-node cluster, and tests leader failover.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreeNodesIT extends ResourceStoreContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=three nodes");

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private LocalControlCluster cluster;

    LogEngine engine() {
        return LogEngine.EMBEDDED;
    }

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster =
                LocalControlCluster.start(
                        3,
                        directory,
                        InstantSource.system(),
                        (message, cause) -> fatalErrors.add(message + ": " + cause),
                        options ->
                                options.withEngine(engine())
                                        .withLimits(
                                                RetentionLimits.INITIAL.withHistoryChanges(
                                                        HISTORY_LIMIT))
                                        .withCredentials(
                                                AUTHORITY.sourceFor(
                                                        options.cluster(),
                                                        options.nodeId().value())));
        cluster.awaitReady(TIMEOUT);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @AfterEach
    void assertNoFatalErrors() {
        assertThat(fatalErrors).isEmpty();
    }

    @Override
    protected ResourceStore store() {
        ControlNode leader = awaitLeader();
        return cluster.nodes().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElseThrow()
                .store();
    }

    @Test
    void everyNodeReadsWritesAcknowledgedByAnother() {
        for (int i = 0; i < 10; i++) {
            ResourceKey key = configMapKey("everywhere-" + i);
            ControlNode writer = cluster.nodes().get(i % 3);
            StoredObject written =
                    ((WriteOutcome.Written)
                                    writer.store().write(Write.create(key, configMapWith("1"))))
                            .singleObject();

            for (ControlNode reader : cluster.nodes()) {
                assertThat(reader.store().get(key, ReadConsistency.LINEARIZABLE)).contains(written);
            }
        }
    }

    @Test
    void syncsWriteOnTwoNodesBeforeAcknowledging() {
        ControlNode leader = awaitLeader();
        for (int i = 0; i < 20; i++) {
            long leaderFsyncs = leader.fsyncCount();
            long followerFsyncs = followerFsyncCount(leader);
            leader.store().write(Write.create(configMapKey("two-disks-" + i), configMapWith("1")));

            assertThat(leader.fsyncCount()).isGreaterThan(leaderFsyncs);
            assertThat(followerFsyncCount(leader)).isGreaterThan(followerFsyncs);
        }
    }

    @Test
    void losesNoAcknowledgedWriteWhenLeaderFails() throws Exception {
        Map<ResourceKey, StoredObject> acknowledged = new ConcurrentHashMap<>();
        AtomicBoolean stopped = new AtomicBoolean();
        List<Thread> writers = new ArrayList<>();
        for (int w = 0; w < 4; w++) {
            int writerId = w;
            writers.add(
                    Thread.ofVirtual()
                            .start(() -> {
                                for (int i = 0; !stopped.get(); i++) {
                                    write(
                                            configMapKey("survives-" + writerId + "-" + i),
                                            acknowledged);
                                }
                            }));
        }
        Awaitility.await().atMost(TIMEOUT).until(() -> acknowledged.size() > 50);
        ControlNode leader = awaitLeader();
        Term term = leader.leadership().leaderTerm().orElseThrow();
        NodeName oldLeader = leader.options().nodeId();
        cluster.stop(oldLeader);
        int before = acknowledged.size();
        Awaitility.await().atMost(TIMEOUT).until(() -> acknowledged.size() > before + 50);
        assertThat(awaitLeader().leadership().leaderTerm().orElseThrow()).isGreaterThan(term);
        cluster.start(oldLeader);
        cluster.awaitReady(TIMEOUT);
        stopped.set(true);
        for (Thread writer : writers) {
            assertThat(writer.join(TIMEOUT)).isTrue();
        }

        for (ControlNode node : cluster.nodes()) {
            acknowledged.forEach((key, object) ->
                    assertThat(node.store().get(key, ReadConsistency.LINEARIZABLE))
                            .contains(object));
        }
        assertThat(cluster.nodes())
                .extracting(node -> SnapshotCodec.encode(node.state()))
                .allSatisfy(bytes ->
                        assertThat(bytes)
                                .isEqualTo(
                                        SnapshotCodec.encode(cluster.nodes().getFirst().state())));
    }

    private void write(ResourceKey key, Map<ResourceKey, StoredObject> acknowledged) {
        try {
            List<ControlNode> nodes = cluster.nodes();
            if (nodes.isEmpty()) {
                return;
            }
            ControlNode node = nodes.get(Math.floorMod(key.hashCode(), nodes.size()));
            if (node.store().write(Write.create(key, configMapWith("1")))
                    instanceof WriteOutcome.Written written) {
                acknowledged.put(key, written.singleObject());
            }
        } catch (StoreException e) {
            assertThat(e.reason()).isNotEqualTo(StoreException.Reason.TOO_LARGE);
        }
    }

    private long followerFsyncCount(ControlNode leader) {
        return cluster.nodes().stream()
                .filter(node -> node != leader)
                .mapToLong(ControlNode::fsyncCount)
                .sum();
    }

    private ControlNode awaitLeader() {
        Awaitility.await()
                .pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .until(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }
}
