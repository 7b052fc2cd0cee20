package dev.portolan.chaos.control;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates loopback ports for nodes that restart. The ports lie below the ephemeral range, so the
 * kernel does not assign one to another socket while its node is down.
 */
public final class LoopbackPorts {
    private static final int FIRST_PORT = 10_000;
    private static final int RANGE_SIZE = 20_000;

    /**
     * The next offset to probe. Parallel rounds share the counter, and it starts at a value derived
     * from the PID, which makes a clash with another process unlikely.
     */
    private static final AtomicInteger NEXT_OFFSET =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 211 % RANGE_SIZE));

    private LoopbackPorts() {}

    public static List<Integer> allocate(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int attempts = 0; ports.size() < count; attempts++) {
            if (attempts == RANGE_SIZE) {
                throw new IOException(
                        "not enough free ports in the range starting at " + FIRST_PORT);
            }
            int port = FIRST_PORT + Math.floorMod(NEXT_OFFSET.getAndIncrement(), RANGE_SIZE);
            if (isFree(port)) {
                ports.add(port);
            }
        }
        return ports;
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException e) {
            return false;
        }
    }
}
