package dev.portolan.control.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.portolan.control.disk.Folder;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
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

class NodeDirectoryTest {
    private static final NodeName SELF = new NodeName("fra-1");

    @TempDir private Path folder;

    private final List<String> fatal = new ArrayList<>();

    @Test
    void remembersEverythingThroughARestart() throws IOException {
        long disk;
        try (NodeDirectory directory = open()) {
            disk = directory.disk();
            write(directory);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.disk()).isEqualTo(disk).isNotZero();
            assertThat(directory.ballots().term()).isEqualTo(3);
            assertThat(directory.ballots().vote()).contains(SELF);
            assertThat(directory.journal().last()).isEqualTo(new Position(2, 3));
            assertThat(directory.journal().read(1, 1_000))
                    .extracting(Entry::toString)
                    .containsExactly("NO_OP@1/3", "COMMAND@2/3");
        }
        assertThat(fatal).isEmpty();
    }

    @Test
    void aThreadThatIsInterruptedWhileItSavesASnapshotDoesNotEndTheProcess() throws IOException {
        try (NodeDirectory directory = open()) {
            write(directory);
            Snapshot taken = new Snapshot(new Position(2, 3), Members.NONE, new byte[0]);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> directory.journal().save(taken))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessage("interrupted while writing snapshot@2/3");
            assertThat(Thread.interrupted()).isTrue();
            directory.journal().save(taken);
        }
        try (NodeDirectory directory = open()) {
            assertThat(directory.journal().snapshot()).isPresent();
        }
        assertThat(fatal).isEmpty();
    }

    @Test
    void aDirectoryThatWasLostIsAnotherDisk() throws IOException {
        long disk;
        try (NodeDirectory directory = open()) {
            disk = directory.disk();
        }
        try (NodeDirectory other =
                NodeDirectory.open(
                        folder.resolve("new"), "europe", SELF, new Random(2), this::stop)) {
            assertThat(other.disk()).isNotEqualTo(disk);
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
    void refusesTheDirectoryOfAnotherNode(String cluster, String node, String words)
            throws IOException {
        open().close();
        assertThatThrownBy(() ->
                        NodeDirectory.open(
                                data(), cluster, new NodeName(node), new Random(), this::stop))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage(data() + " " + words + ": give this node another --data-dir");
    }

    /**
 * Columns: the file, the damage done to it, and the expected error.
 */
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
    void refusesADirectoryThatIsNotWhole(String name, String damage, String words)
            throws IOException {
        try (NodeDirectory directory = open()) {
            write(directory);
        }
        Path file = data().resolve(name);
        byte[] content = Files.readAllBytes(file);
        switch (damage) {
            case "remove" -> Files.delete(file);
            case "empty" -> Files.write(file, new byte[0]);
            default -> {
                content[20] ^= 1;
                Files.write(file, content);
            }
        }
        assertRefused(words);
        Files.write(file, content);
        if (!damage.equals("flip")) {
            open().close();
        }
    }

    @Test
    void refusesABallotThatIsOlderThanTheJournal() throws IOException {
        byte[] old;
        try (NodeDirectory directory = open()) {
            old = Files.readAllBytes(data().resolve("ballot"));
            write(directory);
        }
        Files.write(data().resolve("ballot"), old);
        assertRefused("has term 0 in its ballot file but term 3 in its journal");
    }

    @Test
    void refusesANewerFormat() throws IOException {
        open().close();
        SealedFile<Identity> newer =
                new SealedFile<>(Folder.at(data()), "identity", "PTLNNODE", 2, Identity.CODEC);
        newer.write(new Identity("europe", SELF, 1));
        assertRefused(
                "identity has format 2, this version reads up to 1: start the version that wrote"
                        + " it, or a newer one");
    }

    @Test
    void refusesADirectoryThatIsInUse() throws IOException {
        try (NodeDirectory directory = open()) {
            assertThat(directory.journal().last()).isEqualTo(Position.START);
            assertRefused("is in use by another portoland");
        }
        open().close();
    }

    @Test
    void refusesAFile() throws IOException {
        Files.createFile(data());
        assertRefused(data() + " is a file: --data-dir must be a directory");
    }

    @Test
    void refusesTheFilesOfTheLogOnAtomix() throws IOException {
        Files.createDirectories(data().resolve("raft"));
        Files.createFile(data().resolve("raft/control-1.log"));
        assertRefused("raft/control-1.log was written by the Atomix engine");
        assertThat(data().resolve("identity")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"'', r-xr-xr-x", "'', -wx-wx-wx", "identity, ---------", "journal, r-xr-xr-x"})
    void refusesWhatItMayNotReadAndWrite(String name, String permissions) throws IOException {
        assumeFalse("root".equals(System.getProperty("user.name")), "root bypasses file permissions");
        open().close();
        Path locked = data().resolve(name);
        var before = Files.getPosixFilePermissions(locked);
        Files.setPosixFilePermissions(locked, PosixFilePermissions.fromString(permissions));
        try {
            assertRefused("is not readable and writable by this user: run portoland as the owner");
        } finally {
            Files.setPosixFilePermissions(locked, before);
        }
    }

    private static void write(NodeDirectory directory) {
        directory.ballots().record(3, Optional.of(SELF));
        directory
                .journal()
                .append(
                        List.of(
                                new Entry(new Position(1, 3), Entry.Kind.BEGIN, new byte[0]),
                                new Entry(
                                        new Position(2, 3),
                                        Entry.Kind.COMMAND,
                                        new byte[] {1, 2})));
        directory.journal().force();
    }

    private void assertRefused(String words) {
        assertThatThrownBy(this::open)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(words)
                .hasMessageContaining(data().toString());
    }

    private Path data() {
        return folder.resolve("data");
    }

    private NodeDirectory open() {
        return NodeDirectory.open(data(), "europe", SELF, new Random(), this::stop);
    }

    private void stop(String what, Throwable cause) {
        fatal.add(what);
    }
}
