package dev.portolan.chaos.disk;

import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.mover.GenerationReceiver;
import dev.portolan.replication.mover.PeerTls;
import dev.portolan.replication.mover.ReceiverPolicy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The child process of {@link VolumeReplicaDurabilityIT}. It receives generations into a store and
 * prints its port. After a line on its input, it restores the newest and halts without cleanup.
 */
final class VolumeReplicaProcess {
    static final GroupName GROUP = GroupName.parse("shop/orders/data");

    private VolumeReplicaProcess() {}

    /** Takes the store, the volume, and the three PEM texts. */
    public static void main(String[] arguments) throws IOException {
        GenerationStore store = GenerationStore.open(GROUP, Path.of(arguments[0]));
        var acceptAll =
                new ReceiverPolicy.Admitted(
                        store,
                        staged -> {
                            staged.commit();
                            return Optional.empty();
                        });
        var listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        GenerationReceiver.start(
                listener,
                _ -> acceptAll,
                PeerTls.fromPem(arguments[2], arguments[3], arguments[4]),
                Duration.ofSeconds(20));
        System.out.println("port " + listener.getLocalPort());
        if (System.in.read() >= 0) {
            store.restore(store.newest().orElseThrow(), Map.of("data", Path.of(arguments[1])));
        }
        Runtime.getRuntime().halt(0);
    }
}
