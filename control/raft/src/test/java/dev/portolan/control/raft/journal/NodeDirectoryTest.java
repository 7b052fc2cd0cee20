package dev.portolan.control.raft.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.LocalDisk;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Tests that a control node starts only from its own intact data directory. The file {@code
 * identity} holds the names of cluster and node and a random disk ID, {@code ballot} the Raft term
 * and vote, and {@code journal/confirmed} the last acknowledged log index.
 */
class NodeDirectoryTest {
    private static final NodeName SELF = new NodeName("fra-1");

    @TempDir private Path tempDir;

    private final List<String> fatalMessages = new ArrayList<>();

    @Test
    void savingSnapshotDeletesTemporaryFileLeftByCrash() throws IOException {
        try (NodeDirectory directory = open()) {
            write(directory);
            Path leftover = Files.createFile(dataDir().resolve("journal/1.snapshot.new"));

            directory
                    .journal()
                    .saveSnapshot(
                            new RaftSnapshot(
                                    new LogPosition(2, 3), RaftMembership.NONE, new byte[0]));

            assertThat(leftover).doesNotExist();
        }
    }

    @Test
    void keepsIdentityVoteAndLogAcrossRestart() throws IOException {
        long diskId;
        try (NodeDirectory directory = open()) {
            diskId = directory.diskId();
            write(directory);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.diskId()).isEqualTo(diskId).isNotZero();
            assertThat(directory.hardState().currentTerm()).isEqualTo(3);
            assertThat(directory.hardState().votedFor()).contains(SELF);
            assertThat(directory.journal().last()).isEqualTo(new LogPosition(2, 3));
            assertThat(directory.journal().read(1, 1_000))
                    .extracting(LogEntry::toString)
                    .containsExactly("NO_OP@1/3", "COMMAND@2/3");
        }
        assertThat(fatalMessages).isEmpty();
    }

    @Test
    void interruptWhileSavingSnapshotIsNotFatal() throws IOException {
        try (NodeDirectory directory = open()) {
            write(directory);
            RaftSnapshot snapshot =
                    new RaftSnapshot(new LogPosition(2, 3), RaftMembership.NONE, new byte[0]);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> directory.journal().saveSnapshot(snapshot))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessage("interrupted while writing snapshot@2/3");
            assertThat(Thread.interrupted()).isTrue();
            directory.journal().saveSnapshot(snapshot);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.journal().snapshot()).isPresent();
        }
        assertThat(fatalMessages).isEmpty();
    }

    @Test
    void newDirectoryGetsNewDiskId() throws IOException {
        long diskId;
        try (NodeDirectory directory = open()) {
            diskId = directory.diskId();
        }
        try (NodeDirectory other =
                NodeDirectory.open(
                        tempDir.resolve("new"), "europe", SELF, new Random(2), this::stop)) {
            assertThat(other.diskId()).isNotEqualTo(diskId);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    europe | fra-2 | belongs to node fra-1 of cluster europe, this is node fra-2 of cluster europe
                    asia   | fra-1 | belongs to node fra-1 of cluster europe, this is node fra-1 of cluster asia
                    """)
    void rejectsDirectoryOfAnotherNode(String cluster, String node, String expectedMessage)
            throws IOException {
        open().close();
        assertThatThrownBy(() ->
                        NodeDirectory.open(
                                dataDir(), cluster, new NodeName(node), new Random(), this::stop))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(
                        dataDir()
                                + " "
                                + expectedMessage
                                + ": give this node another data directory");
    }

    /** Columns: the file, the damage done to it, and the expected error. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    identity          | remove | identity is missing although a journal exists. This node must not
                    identity          | flip   | identity is damaged: its checksum is wrong. This node must not
                    identity          | empty  | identity is damaged: it has 0 bytes. This node must not
                    ballot            | remove | ballot is missing, so this node's term and vote are lost. This node must not
                    ballot            | flip   | ballot is damaged: its checksum is wrong. This node must not
                    journal/confirmed | remove | confirmed is missing although the journal has 2 entries
                    journal/1.log     | remove | ends at entry 0 (2.log is empty), but this node has confirmed entries up to 2
                    journal/1.log     | flip   | ends at entry 0 (1.log has a damaged header), but this node has
                    journal/1.log     | empty  | ends at entry 0 (1.log is empty), but this node has confirmed entries up to 2
                    """)
    void rejectsMissingOrCorruptFiles(String name, String damage, String expectedMessage)
            throws IOException {
        try (NodeDirectory directory = open()) {
            write(directory);
        }
        Path file = dataDir().resolve(name);
        byte[] content = Files.readAllBytes(file);
        switch (damage) {
            case "remove" -> Files.delete(file);
            case "empty" -> Files.write(file, new byte[0]);
            default -> {
                content[20] ^= 1;
                Files.write(file, content);
            }
        }
        assertOpenFails(expectedMessage);
        Files.write(file, content);
        if (!damage.equals("flip")) {
            open().close();
        }
    }

    @Test
    void rejectsTermOlderThanJournal() throws IOException {
        byte[] old;
        try (NodeDirectory directory = open()) {
            old = Files.readAllBytes(dataDir().resolve("ballot"));
            write(directory);
        }
        Files.write(dataDir().resolve("ballot"), old);
        assertOpenFails("has term 0 in its ballot file but term 3 in its journal");
    }

    @Test
    void rejectsNewerFormat() throws IOException {
        open().close();
        ChecksummedFile<DiskIdentity> newer =
                new ChecksummedFile<>(
                        LocalDisk.at(dataDir()), "identity", "PTLNNODE", 2, DiskIdentity.CODEC);
        newer.write(new DiskIdentity("europe", SELF, 1));
        assertOpenFails(
                "identity has format 2, this version reads up to 1: start the version that wrote"
                        + " it, or a newer one");
    }

    @Test
    void rejectsDirectoryInUse() throws IOException {
        try (NodeDirectory directory = open()) {
            assertThat(directory.journal().last()).isEqualTo(LogPosition.START);
            assertOpenFails("is in use by another node");
        }
        open().close();
    }

    @Test
    void rejectsRegularFileAsDataDirectory() throws IOException {
        Files.createFile(dataDir());
        assertOpenFails(dataDir() + " is a file, not a data directory");
    }

    @Test
    void rejectsAtomixDataDirectory() throws IOException {
        Files.createDirectories(dataDir().resolve("raft"));
        Files.createFile(dataDir().resolve("raft/control-1.log"));
        assertOpenFails("raft/control-1.log was written by the Atomix engine");
        assertThat(dataDir().resolve("identity")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"'', r-xr-xr-x", "'', -wx-wx-wx", "identity, ---------", "journal, r-xr-xr-x"})
    void rejectsDirectoryWithoutReadAndWritePermission(String name, String permissions)
            throws IOException {
        assumeFalse(
                "root".equals(System.getProperty("user.name")), "root bypasses file permissions");
        open().close();
        Path locked = dataDir().resolve(name);
        var before = Files.getPosixFilePermissions(locked);
        Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString(permissions));
        try {
            assertOpenFails("is not readable and writable by this user: run the node as the owner");
        } finally {
            Files.setPosixFilePermissions(locked, before);
        }
    }

    private static void write(NodeDirectory directory) {
        directory.hardState().save(3, Optional.of(SELF));
        directory
                .journal()
                .append(
                        List.of(
                                new LogEntry(
                                        new LogPosition(1, 3), LogEntry.Kind.NO_OP, new byte[0]),
                                new LogEntry(
                                        new LogPosition(2, 3),
                                        LogEntry.Kind.COMMAND,
                                        new byte[] {1, 2})));
        directory.journal().sync();
    }

    private void assertOpenFails(String expectedMessage) {
        assertThatThrownBy(this::open)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(expectedMessage)
                .hasMessageContaining(dataDir().toString());
    }

    private Path dataDir() {
        return tempDir.resolve("data");
    }

    private NodeDirectory open() {
        return NodeDirectory.open(dataDir(), "europe", SELF, new Random(), this::stop);
    }

    private void stop(String description, Throwable cause) {
        fatalMessages.add(description);
    }
}
