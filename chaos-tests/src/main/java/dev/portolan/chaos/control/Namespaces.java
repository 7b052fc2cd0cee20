package dev.portolan.chaos.control;

import static dev.portolan.chaos.control.ChaosCluster.PLACES;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A {@link Network} with a Linux network namespace for each node. A veth pair connects every two nodes, and each node with the test. A blocked direction sends its packets to an unused MAC address, so they are dropped silently. A node has the same Raft address on all its links.
 * 
 * <p>Needs root and {@code ip}. The namespaces are removed on close or by a shutdown hook.
 */
final class Namespaces implements Network {
    private static final Logger LOG = LoggerFactory.getLogger(Namespaces.class);
    private static final int RAFT_PORT = 7_443;
    private static final int DOOR_PORT = 7_000;
    private static final int SECONDS = 10;
    private static final String NOBODY = "02:00:00:00:00:fe";

    /**
 * The number of /16 ranges to rotate through, so that parallel rounds have distinct addresses.
 */
    private static final int SPACES = 40;

    private static final AtomicInteger NEXT = new AtomicInteger();

    private final int number = NEXT.getAndIncrement();
    private final int space = 200 + number % SPACES;
    private final String name =
            "ptl%dx%d".formatted(ProcessHandle.current().pid(), number % SPACES);
    private final Thread lastWord = new Thread(this::removeQuietly, "remove-namespaces");

    private Namespaces() {}

    /**
 * Returns true if this process can create network namespaces.
 */
    static boolean areHere() throws InterruptedException {
        String probe = "ptl-probe" + ProcessHandle.current().pid();
        try {
            ip("netns add " + probe);
            ip("netns del " + probe);
            return true;
        } catch (IOException e) {
            LOG.info("network=namespaces available=false cause=\"{}\"", e.getMessage());
            return false;
        }
    }

    static Namespaces create() throws IOException, InterruptedException {
        Namespaces made = new Namespaces();
        Runtime.getRuntime().addShutdownHook(made.lastWord);
        try {
            made.build();
            return made;
        } catch (IOException e) {
            made.close();
            throw e;
        }
    }

    @Override
    public Address own(int node) {
        return new Address("10.%d.0.%d".formatted(space, node), RAFT_PORT);
    }

    @Override
    public Address peer(int from, int to) {
        return own(to);
    }

    @Override
    public Address door(int node) {
        return new Address("10.%d.%d0.2".formatted(space, node), DOOR_PORT);
    }

    @Override
    public List<String> launcher(int node) {
        return List.of("ip", "netns", "exec", namespace(node));
    }

    @Override
    public void cut(int from, int to) throws IOException, InterruptedException {
        neighbour(from, to, NOBODY);
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        for (int from : PLACES) {
            for (int to : PLACES) {
                if (from != to) {
                    neighbour(from, to, hardware(to, from));
                }
            }
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        remove();
        Runtime.getRuntime().removeShutdownHook(lastWord);
    }

    private void build() throws IOException, InterruptedException {
        for (int node : PLACES) {
            ip("netns add " + namespace(node));
            in(node, "link set lo up");
            in(node, "addr add %s/32 dev lo".formatted(own(node).host()));
            String outside = name + "o" + node;
            ip("link add %s type veth peer name door netns %s".formatted(outside, namespace(node)));
            ip("addr add 10.%d.%d0.1/24 dev %s".formatted(space, node, outside));
            ip("link set %s up".formatted(outside));
            in(node, "addr add %s/24 dev door".formatted(door(node).host()));
            in(node, "link set door up");
        }
        for (int one : PLACES) {
            for (int other : PLACES) {
                if (one < other) {
                    ip(
                            "link add to%d netns %s address %s type veth peer name to%d netns %s address %s"
                                    .formatted(
                                            other,
                                            namespace(one),
                                            hardware(one, other),
                                            one,
                                            namespace(other),
                                            hardware(other, one)));
                    for (int end : List.of(one, other)) {
                        int far = one + other - end;
                        in(end, "addr add %s/24 dev to%d".formatted(address(end, far), far));
                        in(end, "link set to%d up".formatted(far));
                        in(
                                end,
                                "route add %s via %s src %s"
                                        .formatted(
                                                own(far).host(),
                                                address(far, end),
                                                own(end).host()));
                    }
                }
            }
        }
        heal();
    }

    private void neighbour(int from, int to, String hardware)
            throws IOException, InterruptedException {
        in(
                from,
                "neigh replace %s lladdr %s dev to%d nud permanent"
                        .formatted(address(to, from), hardware, to));
    }

    private void remove() throws IOException, InterruptedException {
        String there = ip("netns list");
        for (int node : PLACES) {
            if (there.contains(namespace(node))) {
                ip("netns del " + namespace(node));
            }
        }
    }

    private void removeQuietly() {
        try {
            remove();
        } catch (IOException e) {
            LOG.warn("network=namespaces cleanup=failed prefix=\"{}\"", name, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String namespace(int node) {
        return name + "-" + node;
    }

    /**
 * Returns a node's IP address on its veth link to another node.
 */
    private String address(int node, int other) {
        return "10.%d.%d%d.%d".formatted(space, Math.min(node, other), Math.max(node, other), node);
    }

    private static String hardware(int node, int other) {
        return "02:00:00:00:%02d:%02d".formatted(node, other);
    }

    private void in(int node, String arguments) throws IOException, InterruptedException {
        ip("-n " + namespace(node) + " " + arguments);
    }

    private static String ip(String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments.split(" ")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IOException("ip " + arguments + ": " + output.strip());
        }
        return output;
    }
}
