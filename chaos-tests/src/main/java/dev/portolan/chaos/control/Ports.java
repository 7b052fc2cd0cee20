package dev.portolan.chaos.control;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates loopback ports for nodes that restart. The ports lie below the ephemeral range, so the kernel does not assign one to another socket while its node is down.
 */
public final class Ports {
    private static final int FIRST = 10_000;
    private static final int COUNT = 20_000;

    /**
 * The next offset to probe. Parallel rounds share the counter, and it starts at a value derived from the PID, which makes a clash with another process unlikely.
 */
    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 211 % COUNT));

    private Ports() {}

    public static List<Integer> take(int count) throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int tries = 0; ports.size() < count; tries++) {
            if (tries == COUNT) {
                throw new IOException("not enough free ports in the range starting at " + FIRST);
            }
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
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
