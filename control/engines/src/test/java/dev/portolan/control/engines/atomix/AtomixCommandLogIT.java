package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.RaftTiming;
import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.LoopbackPorts;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

@Tag("slow")
class AtomixCommandLogIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration COMPACTION_TIMEOUT = Duration.ofSeconds(60);
    private static final int SEGMENT_BYTES = 4 * 1024 * 1024;

    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=test");

    @TempDir Path directory;

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private final int port = LoopbackPorts.allocate();

    @Test
    void restartsFromASnapshotAfterItsJournalWasCompacted() throws Exception {
        HashRecordingState before = new HashRecordingState();
        try (AtomixCommandLog log = start(before)) {
            for (int i = 0; i < 12; i++) {
                log.propose(command(i), TIMEOUT);
            }
            log.compact();
            Awaitility.await()
                    .atMost(COMPACTION_TIMEOUT)
                    .until(() -> !segments().contains("control-1.log"));
            log.propose(command(99), TIMEOUT);
        }

        HashRecordingState after = new HashRecordingState();
        try (AtomixCommandLog log = start(after)) {
            log.readIndex(TIMEOUT);
            assertThat(after.hashes()).isEqualTo(before.hashes());
            assertThat(after.restored).isTrue();
            log.propose(command(100), TIMEOUT);
            assertThat(after.hashes()).hasSize(14);
        }
        assertThat(fatalErrors).isEmpty();
    }

    @Test
    void stopsTheProcessWhenACommandCannotBeApplied() {
        try (AtomixCommandLog log =
                start(
                        new HashRecordingState() {
                            @Override
                            public synchronized void apply(
                                    LogIndex index, Term term, byte[] command) {
                                throw new IllegalStateException("broken");
                            }
                        })) {
            assertThatThrownBy(() -> log.propose(command(1), Duration.ofSeconds(3)))
                    .isInstanceOf(RuntimeException.class);
        }
        assertThat(fatalErrors)
                .anySatisfy(message -> assertThat(message).contains("could not be applied"));
    }

    @Test
    void refusesDirectoryCreatedWithDifferentPeers() {
        start(new HashRecordingState()).close();
        NodeAddress self = new NodeAddress(new NodeName("a"), "127.0.0.1", port);
        NodeAddress other =
                new NodeAddress(new NodeName("b"), "127.0.0.1", LoopbackPorts.allocate());

        assertThatThrownBy(() ->
                        AtomixCommandLog.start(
                                options(List.of(self, other)),
                                new HashRecordingState(),
                                (message, cause) -> fatalErrors.add(message)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("belongs to a control cluster of [a]");
    }

    @Test
    void refusesJournalWithLostEntriesWithoutModifyingIt() throws Exception {
        try (AtomixCommandLog log = start(new HashRecordingState())) {
            for (int i = 0; i < 3; i++) {
                log.propose(command(i), TIMEOUT);
            }
        }
        Path journal = directory.resolve("raft").resolve("control-1.log");
        byte[] bytes = Files.readAllBytes(journal);
        bytes[2 * 1024 * 1024] ^= 1;
        Files.write(journal, bytes);

        assertThatThrownBy(() -> start(new HashRecordingState()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("this node has confirmed entries up to")
                .hasMessageContaining("remove this node");
        assertThat(Files.readAllBytes(journal)).isEqualTo(bytes);
    }

    private AtomixCommandLog start(StateMachine state) {
        return AtomixCommandLog.start(
                options(List.of(new NodeAddress(new NodeName("a"), "127.0.0.1", port))),
                state,
                (message, cause) -> fatalErrors.add(message + ": " + cause));
    }

    private AtomixOptions options(List<NodeAddress> peers) {
        return new AtomixOptions(
                "test",
                new NodeName("a"),
                peers,
                directory,
                new RaftTiming(Duration.ofMillis(200), Duration.ofMillis(50)),
                SEGMENT_BYTES,
                Optional.of(AUTHORITY.sourceFor("test", "a")));
    }

    private List<String> segments() throws IOException {
        try (var files = Files.list(directory.resolve("raft"))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".log"))
                    .toList();
        }
    }

    private static byte[] command(int number) {
        byte[] command = new byte[1024 * 1024];
        Arrays.fill(command, (byte) number);
        return command;
    }

    /** A state machine that records the hash of each applied command. */
    private static class HashRecordingState implements StateMachine {
        private final List<Integer> hashes = new ArrayList<>();
        private volatile boolean restored;

        @Override
        public synchronized void apply(LogIndex index, Term term, byte[] command) {
            hashes.add(Arrays.hashCode(command));
        }

        @Override
        public synchronized byte[] snapshot(LogIndex index) {
            ByteBuffer bytes = ByteBuffer.allocate(hashes.size() * Integer.BYTES);
            hashes.forEach(bytes::putInt);
            return bytes.array();
        }

        @Override
        public synchronized LogIndex restore(LogIndex index, byte[] snapshot) {
            restored = true;
            hashes.clear();
            ByteBuffer bytes = ByteBuffer.wrap(snapshot);
            while (bytes.hasRemaining()) {
                hashes.add(bytes.getInt());
            }
            return index;
        }

        synchronized List<Integer> hashes() {
            return List.copyOf(hashes);
        }
    }
}
