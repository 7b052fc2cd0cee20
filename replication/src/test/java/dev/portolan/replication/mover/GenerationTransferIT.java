package dev.portolan.replication.mover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.Closer;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Tests the transfer of volume snapshots (generations) over real sockets. Only the 16 KiB pages
 * that the receiver lacks are sent, and a partial or corrupt transfer is never stored. The
 * directory {@code e5-g1} holds snapshot 1, taken under the fencing token (epoch) 5.
 */
@Timeout(60)
class GenerationTransferIT {
    private static final GroupName GROUP = new GroupName(new Namespace("shop"), "orders", "data");
    private static final ClusterName SENDER = new ClusterName("fra");
    private static final Epoch EPOCH = new Epoch(5);
    private static final ClusterName RECEIVER = new ClusterName("ams");
    private static final PeerAuthority AUTHORITY = PeerAuthority.create(Instant.now());
    private static final PeerTls TLS = AUTHORITY.issue(SENDER).tls();
    private static final int MIB = 1 << 20;

    @TempDir Path root;
    private Path volume;
    private GenerationStore source;
    private GenerationStore replica;
    private GenerationReceiver receiver;
    private ServerSocket listener;

    @BeforeEach
    void start() throws IOException {
        volume = Files.createDirectories(root.resolve("volume"));
        source = GenerationStore.open(GROUP, root.resolve("source"));
        replica = GenerationStore.open(GROUP, root.resolve("copy"));
        listener = new ServerSocket(0, 256, InetAddress.getLoopbackAddress());
        receiver =
                GenerationReceiver.start(
                        listener,
                        this::admit,
                        AUTHORITY.issue(RECEIVER).tls(),
                        Duration.ofSeconds(5));
    }

    @AfterEach
    void stop() {
        receiver.close();
    }

    private ReceiverPolicy.Decision admit(TransferHello hello) {
        if (hello.epoch().compareTo(EPOCH) < 0) {
            return new ReceiverPolicy.Refused("epoch " + hello.epoch() + " is stale");
        }
        return new ReceiverPolicy.Admitted(
                replica,
                staged -> {
                    staged.commit();
                    return Optional.empty();
                });
    }

    @Test
    void transfersFilesDirectoriesLinksAndModes() throws IOException {
        Files.createDirectories(volume.resolve("empty/folder"));
        Files.writeString(volume.resolve("wal"), "one\n");
        Files.createFile(volume.resolve("zero"));
        Files.createSymbolicLink(volume.resolve("current"), Path.of("wal"));
        Files.setPosixFilePermissions(
                volume.resolve("wal"),
                java.nio.file.attribute.PosixFilePermissions.fromString("rw-r-----"));
        Files.write(volume.resolve("big"), randomBytes(3 * MIB + 17, 1));
        send(takeSnapshot(1));
        Path restored = Files.createDirectories(root.resolve("restored"));
        replica.restore(replica.newest().orElseThrow(), Map.of("data", restored));
        assertThat(replica.matchesVolumes(source.newest().orElseThrow(), Map.of("data", restored)))
                .isTrue();
        assertThat(Files.readSymbolicLink(restored.resolve("current"))).isEqualTo(Path.of("wal"));
        assertThat(restored.resolve("big")).hasSameBinaryContentAs(volume.resolve("big"));
    }

    @Test
    void sendsOnlyChangedPages() throws IOException {
        byte[] content = randomBytes(8 * MIB, 2);
        Files.write(volume.resolve("db"), content);
        assertThat(send(takeSnapshot(1)).pages()).isEqualTo(512);
        content[5 * MIB] ^= 1;
        Files.write(volume.resolve("db"), content);
        GenerationSender.TransferStats second = send(takeSnapshot(2));
        assertThat(second.pages()).isEqualTo(1);
        assertThat(replica.newest()).isEqualTo(source.newest());
    }

    @Test
    void abortedTransferLeavesNothingAndRetrySucceeds() throws Exception {
        Files.write(volume.resolve("db"), randomBytes(4 * MIB, 3));
        GenerationManifest manifest = takeSnapshot(1);
        try (Socket socket = connect(new FlakyOutput(Integer.MAX_VALUE, MIB))) {
            assertThatThrownBy(() -> sender(TLS).send(socket, RECEIVER, source, manifest, EPOCH))
                    .isInstanceOf(ReplicationException.class);
        }
        await().atMost(Duration.ofSeconds(10))
                .until(() -> directoryNames(root.resolve("copy")).isEmpty());
        assertThat(replica.newest()).isEmpty();
        send(manifest);
        assertThat(replica.newest()).contains(manifest);
    }

    @Test
    void reopeningTheStoreDeletesStagedData() throws IOException {
        Files.write(volume.resolve("db"), randomBytes(MIB, 4));
        GenerationManifest manifest = takeSnapshot(1);
        replica.stageIncoming(manifest); // Left open, to simulate a crash.
        assertThat(directoryNames(root.resolve("copy"))).hasSize(1);
        assertThat(GenerationStore.open(GROUP, root.resolve("copy")).newest()).isEmpty();
        assertThat(directoryNames(root.resolve("copy"))).isEmpty();
    }

    @Test
    void detectsCorruptionOnTheWire() throws IOException {
        Files.write(volume.resolve("db"), randomBytes(2 * MIB, 5));
        GenerationManifest manifest = takeSnapshot(1);
        try (Socket socket = connect(new FlakyOutput(MIB, Integer.MAX_VALUE))) {
            assertThatThrownBy(() -> sender(TLS).send(socket, RECEIVER, source, manifest, EPOCH))
                    .isInstanceOf(ReplicationException.class);
        }
        assertThat(replica.newest()).isEmpty();
    }

    @Test
    void detectsCorruptionOnDiskBeforeRestoring() throws IOException {
        Files.write(volume.resolve("db"), randomBytes(MIB, 6));
        send(takeSnapshot(1));
        Path file = root.resolve("copy/e5-g1/content/data/db");
        byte[] content = Files.readAllBytes(file);
        content[70_000] ^= 4;
        Files.write(file, content);
        Path target = Files.createDirectories(root.resolve("restored"));
        Files.writeString(target.resolve("precious"), "still here");
        assertThatThrownBy(() ->
                        replica.restore(replica.newest().orElseThrow(), Map.of("data", target)))
                .hasMessageContaining("page 4 of db does not match its digest");
        assertThat(target.resolve("precious")).exists();
    }

    @Test
    void timesOutWhenReceiverStopsReading() throws IOException {
        Files.write(volume.resolve("db"), randomBytes(16 * MIB, 7));
        GenerationManifest manifest = takeSnapshot(1);
        try (Socket stalled = new StalledSocket(listener.getLocalPort())) {
            stalled.setSoTimeout(1_000);
            assertThatThrownBy(() -> sender(TLS).send(stalled, RECEIVER, source, manifest, EPOCH))
                    .isInstanceOf(ReplicationException.class)
                    .cause()
                    .hasMessageContaining("the peer has not read for 1 s");
        }
    }

    @Test
    void resendsPagesMissingFromTheReceiversBaseGeneration() throws IOException {
        byte[] content = randomBytes(2 * MIB, 8);
        Files.write(volume.resolve("short"), content);
        Files.write(volume.resolve("gone"), randomBytes(MIB, 9));
        send(takeSnapshot(1));
        Path baseDirectory = root.resolve("copy/e5-g1/content/data");
        Files.write(baseDirectory.resolve("short"), Arrays.copyOf(content, MIB));
        Files.delete(baseDirectory.resolve("gone"));
        content[5] ^= 1;
        Files.write(volume.resolve("short"), content);
        GenerationManifest second = takeSnapshot(2);
        assertThat(send(second).pages()).isEqualTo(1 + 64 + 64);
        replica.verify(second);
    }

    @Test
    void triggersKeepAlivesWhileCopyingLocalPages() throws IOException {
        byte[] content = randomBytes(8 * MIB, 10);
        Files.write(volume.resolve("db"), content);
        send(takeSnapshot(1));
        content[0] ^= 1;
        Files.write(volume.resolve("db"), content);
        var keepAlives = new AtomicInteger();
        try (GenerationAssembler assembler = new GenerationAssembler(replica, takeSnapshot(2))) {
            assertThat(assembler.reuseLocalPages(keepAlives::incrementAndGet))
                    .containsExactly(new PageRange(0, 0, 1));
        }
        assertThat(keepAlives.get()).isGreaterThan(8);
    }

    @Test
    void rejectsStaleEpochAndWrongCertificates() throws IOException {
        Files.writeString(volume.resolve("db"), "x");
        GenerationManifest manifest = takeSnapshot(1);
        assertThatThrownBy(() -> send(manifest, TLS, new Epoch(4)))
                .hasMessageContaining("epoch 4 is stale");
        PeerTls stranger = PeerAuthority.create(Instant.now()).issue(SENDER).tls();
        assertThatThrownBy(() -> send(manifest, stranger, EPOCH))
                .isInstanceOf(ReplicationException.class);
        PeerTls otherMember = AUTHORITY.issue(new ClusterName("sin")).tls();
        assertThatThrownBy(() -> send(manifest, otherMember, EPOCH))
                .hasMessageContaining("claims to be fra but has the certificate of sin");
        assertThat(replica.newest()).isEmpty();
    }

    @Test
    void sendsNothingToAnotherMemberThanExpected() throws IOException {
        GenerationManifest manifest = takeSnapshot(1);
        try (Socket socket = connect(new FlakyOutput(-1, -1))) {
            assertThatThrownBy(() -> sender(TLS).send(socket, SENDER, source, manifest, EPOCH))
                    .hasMessageContaining("has the certificate of ams; expected fra");
        }
    }

    @Test
    void silentStrangersDoNotBlockPeers() throws IOException {
        try (var strangers = Closer.create()) {
            for (int i = 0; i < 2 * GenerationReceiver.MAX_HANDSHAKES; i++) {
                strangers.register(new Socket(listener.getInetAddress(), listener.getLocalPort()));
            }
            send(takeSnapshot(1));
        }
        assertThat(replica.newest()).isPresent();
    }

    @Test
    void retainsTheNewestTwoGenerations() throws IOException {
        for (int i = 1; i <= 4; i++) {
            Files.writeString(volume.resolve("db"), "cut " + i);
            send(takeSnapshot(i));
        }
        assertThat(directoryNames(root.resolve("copy")))
                .containsExactlyInAnyOrder("e5-g3", "e5-g4");
    }

    private GenerationManifest takeSnapshot(long number) {
        var id = new GenerationId(EPOCH, new Generation(number));
        try (StagedGeneration staged =
                source.stageSnapshot(
                        id, Map.of("data", volume), WritePause.stoppedAt(Instant.EPOCH))) {
            staged.commit();
            return staged.manifest();
        }
    }

    private GenerationSender.TransferStats send(GenerationManifest manifest) throws IOException {
        return send(manifest, TLS, EPOCH);
    }

    private GenerationSender.TransferStats send(
            GenerationManifest manifest, PeerTls tls, Epoch epoch) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort())) {
            socket.setSoTimeout(5_000);
            return sender(tls).send(socket, RECEIVER, source, manifest, epoch);
        }
    }

    private static GenerationSender sender(PeerTls tls) {
        return new GenerationSender(SENDER, tls);
    }

    private static byte[] randomBytes(int size, long seed) {
        byte[] content = new byte[size];
        new Random(seed).nextBytes(content);
        return content;
    }

    private static List<String> directoryNames(Path store) throws IOException {
        try (Stream<Path> directories = Files.list(store)) {
            return directories.map(directory -> directory.getFileName().toString()).toList();
        }
    }

    private Socket connect(FlakyOutput faults) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), listener.getLocalPort()) {
                    @Override
                    public OutputStream getOutputStream() throws IOException {
                        return faults.wrap(this, super.getOutputStream());
                    }
                };
        socket.setSoTimeout(5_000);
        return socket;
    }

    /** A fault injector that flips one bit, or closes the connection, at a given stream offset. */
    private record FlakyOutput(int flipOffset, int closeOffset) {
        OutputStream wrap(Socket socket, OutputStream out) {
            return new OutputStream() {
                private int position;

                @Override
                public void write(int b) throws IOException {
                    if (position == closeOffset) {
                        socket.close();
                        throw new IOException("killed");
                    }
                    out.write(position == flipOffset ? b ^ 1 : b);
                    position++;
                }
            };
        }
    }

    /** A socket whose peer stops reading after 1 MiB: later writes block until it is closed. */
    private static final class StalledSocket extends Socket {
        private final CountDownLatch closed = new CountDownLatch(1);
        private int writtenBytes;

        StalledSocket(int port) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            OutputStream out = super.getOutputStream();
            return new OutputStream() {
                @Override
                public void write(int b) throws IOException {
                    write(new byte[] {(byte) b}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    writtenBytes += length;
                    if (writtenBytes > MIB) {
                        awaitClose();
                        throw new IOException("closed");
                    }
                    out.write(bytes, offset, length);
                }
            };
        }

        private void awaitClose() throws IOException {
            try {
                if (!closed.await(30, TimeUnit.SECONDS)) {
                    throw new IOException("never closed");
                }
            } catch (InterruptedException e) {
                throw new IOException("interrupted", e);
            }
        }

        @Override
        public synchronized void close() throws IOException {
            closed.countDown();
            super.close();
        }
    }
}
