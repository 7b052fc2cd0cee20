package dev.portolan.control.engines.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftMessage;
import dev.portolan.control.raft.RaftMessageCodec;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.RaftTiming;
import dev.portolan.control.raft.disk.DirectoryLock;
import dev.portolan.control.raft.peer.MessageKind;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.raft.peer.TestPeerAuthority;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.StoreException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Tests a follower, whose leader the test plays, with a state machine that fails its first restore.
 */
class RaftCommandLogIT {
    private static final TestPeerAuthority AUTHORITY = new TestPeerAuthority("CN=log");
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");

    @TempDir private Path directory;
    private final List<NodeAddress> peers =
            Stream.of(A, B)
                    .map(node -> new NodeAddress(node, "127.0.0.1", LoopbackPorts.allocate()))
                    .toList();
    private final List<Throwable> fatalErrors = new CopyOnWriteArrayList<>();
    private final AtomicInteger restores = new AtomicInteger();
    private boolean stoppedUnderLock;

    @Test
    void takesTheNextSnapshotAfterAFailedFetch() throws IOException {
        var raft = new MessageKind(70, "raft", RaftMessageCodec.MAX_MESSAGE_BYTES, 0);
        var snapshot =
                new RaftSnapshot(new LogPosition(7, 1), RaftMembership.initial(peers), new byte[1]);
        byte[] install =
                RaftMessageCodec.CODEC.encode(new RaftMessage.InstallSnapshot(1, 1, snapshot));
        try (var follower = startFollower();
                var leader =
                        PeerTransport.withStaticPeers(
                                Map.of(A, peers.getFirst(), B, peers.getLast()),
                                new PeerIdentity("log", A),
                                AUTHORITY.sourceFor("log", "a"))) {
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> {
                        leader.sendOneWay(B, raft, install);
                        return follower.status().commitIndex() == 7 || !fatalErrors.isEmpty();
                    });
        }
        assertThat(fatalErrors).isEmpty();
        assertThat(restores).hasValue(2);
    }

    @Test
    void stopsTheSnapshotWriterBeforeItUnlocksTheDirectory() {
        startFollower().close();
        assertThat(stoppedUnderLock).isTrue();
    }

    private RaftCommandLog startFollower() {
        var options =
                new RaftOptions(
                        "log",
                        B,
                        peers,
                        true,
                        directory,
                        new RaftTiming(Duration.ofSeconds(1), Duration.ofMillis(200)),
                        Optional.of(AUTHORITY.sourceFor("log", "b")),
                        List.of());
        return RaftCommandLog.start(
                options, new FlakyState(), (_, cause) -> fatalErrors.add(cause));
    }

    private final class FlakyState implements StateMachine {
        @Override
        public void apply(LogIndex index, Term term, byte[] command) {}

        @Override
        public byte[] snapshot(LogIndex index) {
            return new byte[1];
        }

        @Override
        public LogIndex restore(LogIndex index, byte[] snapshot) {
            if (restores.incrementAndGet() == 1) {
                throw new StoreException(StoreException.Reason.UNAVAILABLE, "no peer has it");
            }
            return index;
        }

        @Override
        public void stopWriting() {
            assertThatThrownBy(() -> DirectoryLock.acquire(directory))
                    .hasMessageContaining("in use");
            stoppedUnderLock = true;
        }
    }
}
