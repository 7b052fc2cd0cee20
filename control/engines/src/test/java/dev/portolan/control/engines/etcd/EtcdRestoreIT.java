package dev.portolan.control.engines.etcd;

import static dev.portolan.control.engines.etcd.EtcdTestbed.assertFails;
import static dev.portolan.control.engines.etcd.EtcdTestbed.eventually;
import static dev.portolan.control.engines.etcd.EtcdTestbed.read;
import static dev.portolan.control.engines.etcd.EtcdTestbed.write;
import static dev.portolan.control.store.ResourceStoreContract.configMapKey;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.RecordingWatchListener;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException.Reason;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tests that no node mixes two histories, and no revision gets a second meaning, after etcd is
 * restored.
 */
@Tag("slow")
class EtcdRestoreIT {
    private static final long JUMP = 1L << 20;

    @TempDir private Path directory;
    private EtcdTestbed bed;

    @BeforeEach
    void startEtcd() {
        bed = new EtcdTestbed(directory, 1);
    }

    @AfterEach
    void stop() throws Exception {
        if (bed != null) {
            bed.close();
        }
    }

    @Test
    void runningNodesEndTheirWatchesAndContinueFromTheRestoredState() throws Exception {
        ControlNode first = bed.start("a");
        ControlNode second = bed.start("b");
        write(first, "kept", "1");
        saveSnapshot();
        Term term = EtcdTestbed.awaitLeadership(first);
        Revision lost = write(first, "lost", "1").revision();
        RecordingWatchListener listener = new RecordingWatchListener();
        try (var _ = first.store().watch(List.of(), Namespace.NONE, lost, listener)) {
            restoreSnapshot();

            assertThat(listener.awaitClosed().reason()).isEqualTo(Reason.EXPIRED);
        }
        assertJumpedPast(lost, first, second);
        eventually(() -> assertThat(first.state().reportedLevel("b")).isPresent());
        eventually(() ->
                assertThat(
                                Stream.of(first, second)
                                        .flatMap(node -> node.leadership().leaderTerm().stream()))
                        .singleElement()
                        .matches(next -> next.value() > term.value() + 1_000));
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcd-cluster", "another-token"})
    void newNodeNoticesARestoreThatNoNodeWitnessed(String clusterToken) throws Exception {
        ControlNode old = bed.start("a");
        for (int i = 0; i < 20; i++) {
            write(old, "kept", "1");
        }
        saveSnapshot();
        Revision lost = write(old, "lost", "1").revision();
        old.close();
        restoreSnapshot("--initial-cluster-token=" + clusterToken);

        assertJumpedPast(lost, bed.start("b"));
    }

    /** A copy of etcd's disk has the same IDs and Raft log, so only the old node can tell. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatWasCutOffNoticesADivergedHistoryThatHasOvertakenItsOwn(boolean isTrimmed)
            throws Exception {
        CuttableLink link = bed.link();
        ControlNode witness = bed.start("a", link);
        write(witness, "kept", "1");
        copyDisk(bed.etcd.dataDirectory(0), directory.resolve("copy"));
        eventually(() -> write(witness, "lost", "1"));
        Revision lost = witness.store().revision();
        link.cut();
        copyDisk(directory.resolve("copy"), bed.etcd.dataDirectory(0));
        ControlNode unaware = bed.start("b");
        for (int i = 0; i < 10; i++) {
            write(unaware, "diverged", "value " + i);
        }
        for (int i = 0; isTrimmed && i < 2; i++) {
            bed.snapshot(unaware);
        }
        assertThat(unaware.store().revision().value()).isBetween(lost.value() + 1, JUMP);

        link.heal();

        eventually(() -> assertThat(read(witness, "diverged")).contains("value 9"));
        assertJumpedPast(lost, witness, unaware);
    }

    @Test
    @Tag("long")
    void secondRestoreOfTheSameSnapshotJumpsPastTheFirst() throws Exception {
        ControlNode node = bed.start("a");
        write(node, "kept", "1");
        saveSnapshot();
        for (int i = 0; i < 2; i++) {
            eventually(() -> write(node, "lost", "1"));
            Revision lost = node.store().revision();
            Term term = EtcdTestbed.awaitLeadership(node);
            restoreSnapshot();

            assertJumpedPast(lost, node);
            eventually(() -> assertThat(EtcdTestbed.awaitLeadership(node)).isGreaterThan(term));
        }
    }

    @Test
    void restartOfEtcdIsNoRestoreUnlessTheOperatorDeletesTheOriginKey() throws Exception {
        ControlNode node = bed.start("a");
        Revision revision = write(node, "kept", "1").revision();
        bed.etcd.kill(0);
        bed.etcd.start(0);
        eventually(() -> assertThat(read(node, "kept")).contains("1"));
        assertThat(List.of(node, bed.start("b")))
                .allMatch(each -> each.store().revision().equals(revision));

        bed.etcdctl("del", EtcdTestbed.KEYS.origin());

        assertJumpedPast(revision, bed.start("c"), node);
    }

    @Test
    @Tag("long")
    void runningNodeNeitherRefillsAnEmptiedPrefixNorAdoptsItsNextState() throws Exception {
        ControlNode node = bed.start("a");
        write(node, "kept", "1");
        Backup backup = EtcdBackups.read(bed.etcd.options(), InstantSource.system());
        bed.etcdctl("del", "--prefix", EtcdTestbed.KEYS.root());

        eventually(() ->
                assertFails(
                        () -> read(node, "kept"),
                        Reason.UNAVAILABLE,
                        "/portolan/identity is missing"));
        assertThat(node.store().get(configMapKey("kept"), ReadConsistency.LOCAL)).isPresent();
        assertThat(bed.etcdctl("get", "--prefix", "/")).isEmpty();

        EtcdBackups.restore(backup, Duration.ZERO, bed.etcd.options(), "our CA");

        eventually(() ->
                assertFails(() -> read(node, "kept"), Reason.UNAVAILABLE, "restart the node"));
        assertThat(node.store().get(configMapKey("kept"), ReadConsistency.LOCAL)).isPresent();
        assertJumpedPast(backup.state().revision(), bed.start("b"));
    }

    private static void assertJumpedPast(Revision lost, ControlNode... nodes) {
        for (ControlNode node : nodes) {
            eventually(() -> {
                assertThat(read(node, "lost")).isEmpty();
                assertFails(
                        () -> node.store().listAt(ResourceType.CONFIG_MAPS, Namespace.NONE, lost),
                        Reason.EXPIRED,
                        "too old");
            });
            assertThat(read(node, "kept")).contains("1");
            assertThat(node.state().get(configMapKey("kept")).orElseThrow().revision())
                    .isGreaterThan(lost);
            assertThat(write(node, "after", "1").revision()).isGreaterThan(lost);
        }
    }

    private void saveSnapshot() throws Exception {
        bed.etcdctl("snapshot", "save", directory.resolve("snapshot.db").toString());
    }

    private void restoreSnapshot(String... flags) throws Exception {
        bed.etcd.kill(0);
        MoreFiles.deleteRecursively(
                bed.etcd.dataDirectory(0), RecursiveDeleteOption.ALLOW_INSECURE);
        Stream<String> restore =
                Stream.concat(
                        Stream.of(
                                "snapshot", "restore", directory.resolve("snapshot.db").toString()),
                        bed.etcd.restoreFlags(0).stream());
        bed.etcdctl(Stream.concat(restore, Stream.of(flags)).toArray(String[]::new));
        bed.etcd.start(0);
    }

    /** Copies a data directory while etcd is down. */
    private void copyDisk(Path from, Path to) throws IOException {
        bed.etcd.kill(0);
        if (Files.exists(to)) {
            MoreFiles.deleteRecursively(to, RecursiveDeleteOption.ALLOW_INSECURE);
        }
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(path -> !path.toString().endsWith(".tmp")).toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        bed.etcd.start(0);
    }
}
