package dev.portolan.control.engines;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A finder of loopback TCP ports for local servers that must know each other's ports before they
 * start. The ports lie below the ephemeral range, so the kernel does not give one to another socket
 * before its server binds it, or while the server restarts.
 */
public final class LocalPorts {
    private static final int FIRST_PORT = 30_000;
    private static final int RANGE_SIZE = 2_768;

    /** The next offset to probe. Processes start at different offsets, so they rarely clash. */
    private static final AtomicInteger NEXT_OFFSET =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 211 % RANGE_SIZE));

    private LocalPorts() {}

    /** Returns distinct free ports. Thread-safe. */
    public static List<Integer> findFree(int count) {
        List<Integer> ports =
                IntStream.generate(NEXT_OFFSET::getAndIncrement)
                        .limit(RANGE_SIZE)
                        .mapToObj(offset -> FIRST_PORT + Math.floorMod(offset, RANGE_SIZE))
                        .filter(LocalPorts::isFree)
                        .limit(count)
                        .toList();
        if (ports.size() < count) {
            throw new IllegalStateException(
                    "fewer than %d loopback ports from %d to %d are free"
                            .formatted(count, FIRST_PORT, FIRST_PORT + RANGE_SIZE - 1));
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
