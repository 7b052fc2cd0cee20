package dev.portolan.control.engines.etcd;

import static dev.portolan.control.engines.etcd.EtcdTestbed.assertFails;
import static dev.portolan.control.engines.etcd.EtcdTestbed.eventually;
import static dev.portolan.control.engines.etcd.EtcdTestbed.read;
import static dev.portolan.control.engines.etcd.EtcdTestbed.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.RecordingWatchListener;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** Tests snapshots, compaction and the quota with a real etcd. */
@Tag("slow")
class EtcdSpaceIT {
    private static final int VALUE_BYTES = 200_000;

    @TempDir private Path directory;
    private final Random random = new Random(1);

    @Test
    void newNodesLoadAStateOfSeveralChunksAndABackupMovesIt() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            ControlNode old = bed.start("old");
            for (int i = 0; i < 15; i++) {
                write(old, "large-" + i, randomValue());
            }
            bed.snapshot(old);
            write(old, "after-snapshot", "1");
            old.close();
            List<StoredObject> objects = configMaps(old);

            assertThat(bed.manifest().chunks()).isGreaterThan(2);
            assertThat(configMaps(bed.start("new")).equals(objects)).isTrue();

            EtcdOptions elsewhere = bed.etcd.options().withPrefix("/restored");
            FederationState restored =
                    EtcdBackups.restore(
                            EtcdBackups.read(bed.etcd.options(), InstantSource.system()),
                            Duration.ZERO,
                            elsewhere,
                            "our CA");
            ControlNode moved = bed.start(bed.options("moved", elsewhere));

            assertThat(
                            configMaps(moved).stream()
                                    .map(StoredObject::content)
                                    .toList()
                                    .equals(objects.stream().map(StoredObject::content).toList()))
                    .isTrue();
            assertThat(EtcdTestbed.awaitLeadership(moved)).isGreaterThan(restored.term());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laggingNodeCatchesUpAfterCompactionAndItsWatchMissesNothing(boolean isTrimmed)
            throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            ControlNode writer = bed.start("writer");
            CuttableLink link = bed.link();
            ControlNode laggard = bed.start("laggard", link);
            Revision start = write(laggard, "counter", "0").revision();
            RecordingWatchListener listener = new RecordingWatchListener();
            try (var _ = laggard.store().watch(List.of(), Namespace.NONE, start, listener)) {
                link.cut();
                List<StoredObject> missed = new ArrayList<>();
                for (int i = 1; i <= 3; i++) {
                    missed.add(write(writer, "counter", Integer.toString(i)));
                    if (isTrimmed) {
                        bed.snapshot(writer);
                    }
                }
                bed.inspect(etcd -> {
                    etcd.compact(etcd.get("any").revision());
                    return true;
                });
                link.heal();

                assertThat(listener.await(3)).map(WatchEvent::object).isEqualTo(missed);
            }
        }
    }

    @Test
    void leavesTheCompactionOfASharedEtcdToItsOwner() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            bed.commit(new EtcdTransaction().put("/registry/pod", "old version"));
            long revision = bed.etcdRevision();
            bed.commit(new EtcdTransaction().put("/registry/pod", "new version"));
            ControlNode node = bed.start("a");
            // The second snapshot shows that the first, with any compaction, is over.
            bed.snapshot(node);
            bed.snapshot(node);

            assertThat(bed.etcdctl("get", "/registry/pod", "--rev=" + revision))
                    .contains("old version");
        }
    }

    @Test
    void snapshotWhoseChunksWereDeletedByAnotherWriterIsNotCompleted() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            ControlNode node = bed.start("a");
            for (int i = 0; i < 10; i++) {
                write(node, "large-" + i, randomValue());
            }
            node.close();
            bed.inspect(etcd -> {
                StoredSnapshot snapshots = new StoredSnapshot(etcd, EtcdTestbed.KEYS);
                StoredSnapshot.Current before = snapshots.current();
                EtcdPosition position = before.manifest().position();
                EtcdTransaction overtaken =
                        snapshots.stage(position, node.state(), EtcdTransaction::new).orElseThrow();
                assertThat(snapshots.replace(before, position, snapshots.read(before))).isPresent();

                assertThat(etcd.commit(overtaken)).isEmpty();
                return true;
            });
            assertThat(configMaps(bed.start("b"))).hasSize(10);
        }
    }

    @Test
    @Tag("long")
    void churnOfSeveralTimesTheQuotaFitsIntoIt() throws Exception {
        int quotaBytes = 40 << 20;
        try (var bed = new EtcdTestbed(directory, 1, "--quota-backend-bytes=" + quotaBytes)) {
            RetentionLimits limits =
                    RetentionLimits.INITIAL.withHistoryChanges(5).withRequests(4, 4);
            ControlNode leader = bed.start(bed.options("a", bed.etcd.options()).withLimits(limits));
            EtcdTestbed.awaitLeadership(leader);
            ControlNode follower =
                    bed.start(bed.options("b", bed.etcd.options()).withLimits(limits));
            int writes = 3 * quotaBytes / VALUE_BYTES;
            for (int i = 0; i < writes; i++) {
                write(i % 2 == 0 ? leader : follower, "churn-" + i % 5, randomValue());
            }

            assertThat(bed.etcdctl("alarm", "list")).isEmpty();
            assertThat(bed.start("c").store().revision()).isEqualTo(new Revision(writes));
        }
    }

    @Test
    void fullEtcdRefusesWritesDefinitelyServesReadsAndRecovers() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1, "--quota-backend-bytes=" + (4 << 20))) {
            ControlNode node = bed.start("a");
            write(node, "kept", "1");
            eventually(() ->
                    assertThatThrownBy(() ->
                                    bed.commit(new EtcdTransaction().put("/filler", randomValue())))
                            .hasMessageContaining("NOSPACE"));

            assertFails(
                    () -> write(node, "refused", "1"), Reason.UNAVAILABLE, "etcdctl alarm disarm");
            ControlNode newcomer = bed.start("b");
            assertThat(read(newcomer, "kept")).contains("1");

            bed.etcdctl("compact", "--physical", Long.toString(bed.etcdRevision()));
            bed.etcdctl("defrag");
            bed.etcdctl("alarm", "disarm");

            eventually(() -> write(newcomer, "accepted", "1"));
            assertThat(read(node, "accepted")).isPresent();
            assertThat(read(node, "refused")).isEmpty();
            eventually(() -> assertThat(node.cluster().nodes().nodes()).hasSize(2));
        }
    }

    /** etcd reports NOSPACE also for writes that it applied while crossing the quota. */
    @Test
    @Tag("long")
    void everyWriteThatRacesToTheQuotaGetsItsTrueOutcome() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1, "--quota-backend-bytes=" + (4 << 20))) {
            Map<String, Boolean> acknowledged = new ConcurrentHashMap<>();
            List<ControlNode> nodes = Stream.of("a", "b", "c", "d").map(bed::start).toList();
            try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
                for (ControlNode node : nodes) {
                    executor.execute(() -> writeUntilRefused(node, acknowledged));
                }
            }

            assertThat(acknowledged.values())
                    .filteredOn(wasWritten -> !wasWritten)
                    .hasSize(nodes.size());
            acknowledged.forEach((name, wasWritten) ->
                    assertThat(read(nodes.getFirst(), name).isPresent())
                            .as(name)
                            .isEqualTo(wasWritten));
        }
    }

    private void writeUntilRefused(ControlNode node, Map<String, Boolean> acknowledged) {
        for (int i = 0; ; i++) {
            String name = node.options().nodeId() + "-" + i;
            try {
                write(node, name, randomValue());
                acknowledged.put(name, true);
            } catch (StoreException e) {
                if (e.reason() == Reason.UNAVAILABLE) {
                    acknowledged.put(name, false);
                }
                return;
            }
        }
    }

    private static List<StoredObject> configMaps(ControlNode node) {
        return node.state().list(ResourceType.CONFIG_MAPS, Namespace.NONE);
    }

    private String randomValue() {
        byte[] bytes = new byte[VALUE_BYTES * 3 / 4];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
