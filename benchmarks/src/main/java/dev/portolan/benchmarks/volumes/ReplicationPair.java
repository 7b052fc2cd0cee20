package dev.portolan.benchmarks.volumes;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.generation.WritePause;
import dev.portolan.replication.mover.GenerationReceiver;
import dev.portolan.replication.mover.GenerationSender;
import dev.portolan.replication.mover.PeerAuthority;
import dev.portolan.replication.mover.PeerTls;
import dev.portolan.replication.mover.ReceiverPolicy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A volume with its generation store, and a receiver with a store on the same disk, over TLS. */
final class ReplicationPair implements AutoCloseable {
    static final ClusterName MEMBER = new ClusterName("fra");

    @SuppressWarnings("TimeInStaticInitializer") // The certificate lasts ten years.
    static final PeerTls TLS =
            PeerAuthority.create(Instant.now()).issue(MEMBER, Instant.now()).tls();

    private static final GroupName GROUP = GroupName.parse("bench/db/data");
    private static final Epoch EPOCH = new Epoch(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path volume;
    private final GenerationStore source;
    private final ServerSocket listener;
    private final GenerationReceiver receiver;
    private long number;

    ReplicationPair(Path volume, Path directory) throws IOException {
        this.volume = volume;
        source = GenerationStore.open(GROUP, directory.resolve("source"));
        var acceptAll =
                new ReceiverPolicy.Admitted(
                        GenerationStore.open(GROUP, directory.resolve("copy")),
                        staged -> {
                            staged.commit();
                            return Optional.empty();
                        });
        listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        receiver = GenerationReceiver.start(listener, _ -> acceptAll, TLS, TIMEOUT);
    }

    /** The time from the start of a snapshot until the replica is durable, and the bytes moved. */
    record Round(double seconds, long bytesOnWire) {}

    Round replicate() throws IOException {
        long start = System.nanoTime();
        GenerationManifest manifest = snapshot(WritePause.stoppedAt(Instant.now()));
        try (Socket socket = new Socket(listener.getInetAddress(), listener.getLocalPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            long bytes =
                    new GenerationSender(MEMBER, TLS)
                            .send(socket, MEMBER, source, manifest, EPOCH)
                            .bytesOnWire();
            return new Round((System.nanoTime() - start) / 1e9, bytes);
        }
    }

    /** Lets snapshots keep reflinks in the volume, as a primary's agent does. */
    void keepReflinks() {
        source.keepReflinksIn(List.of(volume));
    }

    GenerationManifest snapshot(WritePause pause) {
        var id = new GenerationId(EPOCH, new Generation(++number));
        try (StagedGeneration staged = source.stageSnapshot(id, Map.of("data", volume), pause)) {
            staged.commit();
            return staged.manifest();
        }
    }

    @Override
    public void close() {
        source.keepReflinksIn(List.of());
        receiver.close();
    }
}
