package dev.portolan.chaos.control;

import static dev.portolan.chaos.control.ChaosCluster.ALL_NODES;

import dev.portolan.model.net.HostPort;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A {@link ChaosNetwork} with a Linux network namespace for each node. A veth pair connects every
 * two nodes, and each node with the test. A blocked direction sends its packets to an unused MAC
 * address, so they are dropped silently. A node has the same Raft address on all its links.
 *
 * <p>Needs root and {@code ip}. The namespaces are removed on close or by a shutdown hook.
 */
final class NamespaceNetwork implements ChaosNetwork {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceNetwork.class);
    private static final int RAFT_PORT = 7_443;
    private static final int CLIENT_PORT = 7_000;
    private static final int COMMAND_TIMEOUT_SECONDS = 10;
    private static final String BLACKHOLE_MAC = "02:00:00:00:00:fe";

    /**
     * The number of /16 ranges to rotate through, so that parallel rounds have distinct addresses.
     */
    private static final int SUBNETS = 40;

    private static final int FIRST_OCTET = 200;
    private static final int FIRST_RESERVATION_PORT = 7_200;

    private static final AtomicInteger NEXT_INSTANCE = new AtomicInteger();

    private final DatagramSocket reservation;
    private final int secondOctet;
    private final String namePrefix;
    private final Thread shutdownHook = new Thread(this::removeQuietly, "remove-namespaces");

    private NamespaceNetwork(int subnet, DatagramSocket reservation) {
        this.reservation = reservation;
        secondOctet = FIRST_OCTET + subnet;
        namePrefix = "ptl%dx%d".formatted(ProcessHandle.current().pid(), subnet);
    }

    /**
     * Reserves a range by binding its loopback port, which excludes other processes and ends with
     * this one. Skips ranges that still have an interface, as after a killed run.
     */
    private static NamespaceNetwork reserve() throws IOException, InterruptedException {
        String addresses = ip("-4 addr");
        for (int attempt = 0; attempt < SUBNETS; attempt++) {
            int subnet = NEXT_INSTANCE.getAndIncrement() % SUBNETS;
            if (addresses.contains("inet 10.%d.".formatted(FIRST_OCTET + subnet))) {
                continue;
            }
            try {
                return new NamespaceNetwork(
                        subnet,
                        new DatagramSocket(
                                FIRST_RESERVATION_PORT + subnet, InetAddress.getLoopbackAddress()));
            } catch (BindException e) {
                LOG.debug("network=namespaces subnet={} reserved=true", subnet);
            }
        }
        throw new IOException("all " + SUBNETS + " address ranges are in use; see `ip netns list`");
    }

    /** Returns true if this process can create network namespaces. */
    static boolean isAvailable() throws InterruptedException {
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

    static NamespaceNetwork create() throws IOException, InterruptedException {
        NamespaceNetwork network = reserve();
        Runtime.getRuntime().addShutdownHook(network.shutdownHook);
        try {
            network.build();
            return network;
        } catch (IOException e) {
            network.close();
            throw e;
        }
    }

    @Override
    public HostPort raftAddress(int node) {
        return new HostPort("10.%d.0.%d".formatted(secondOctet, node), RAFT_PORT);
    }

    @Override
    public HostPort peerAddress(int from, int to) {
        return raftAddress(to);
    }

    @Override
    public HostPort clientAddress(int node) {
        return new HostPort("10.%d.%d0.2".formatted(secondOctet, node), CLIENT_PORT);
    }

    @Override
    public List<String> commandPrefix(int node) {
        return List.of("ip", "netns", "exec", namespace(node));
    }

    @Override
    public void block(int from, int to) throws IOException, InterruptedException {
        setNeighbourMac(from, to, BLACKHOLE_MAC);
    }

    @Override
    public void heal() throws IOException, InterruptedException {
        for (int from : ALL_NODES) {
            for (int to : ALL_NODES) {
                if (from != to) {
                    setNeighbourMac(from, to, macAddress(to, from));
                }
            }
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (reservation) {
            remove();
        }
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }

    private void build() throws IOException, InterruptedException {
        for (int node : ALL_NODES) {
            ip("netns add " + namespace(node));
            ipInNamespace(node, "link set lo up");
            ipInNamespace(node, "addr add %s/32 dev lo".formatted(raftAddress(node).host()));
            String hostInterface = namePrefix + "o" + node;
            ip(
                    "link add %s type veth peer name door netns %s"
                            .formatted(hostInterface, namespace(node)));
            ip("addr add 10.%d.%d0.1/24 dev %s".formatted(secondOctet, node, hostInterface));
            ip("link set %s up".formatted(hostInterface));
            ipInNamespace(node, "addr add %s/24 dev door".formatted(clientAddress(node).host()));
            ipInNamespace(node, "link set door up");
        }
        for (int first : ALL_NODES) {
            for (int second : ALL_NODES) {
                if (first < second) {
                    link(first, second);
                }
            }
        }
        heal();
    }

    private void link(int first, int second) throws IOException, InterruptedException {
        ip(
                "link add to%d netns %s address %s type veth peer name to%d netns %s address %s"
                        .formatted(
                                second,
                                namespace(first),
                                macAddress(first, second),
                                first,
                                namespace(second),
                                macAddress(second, first)));
        for (int local : List.of(first, second)) {
            int remote = first + second - local;
            ipInNamespace(
                    local, "addr add %s/24 dev to%d".formatted(linkAddress(local, remote), remote));
            ipInNamespace(local, "link set to%d up".formatted(remote));
            ipInNamespace(
                    local,
                    "route add %s via %s src %s"
                            .formatted(
                                    raftAddress(remote).host(),
                                    linkAddress(remote, local),
                                    raftAddress(local).host()));
        }
    }

    private void setNeighbourMac(int from, int to, String macAddress)
            throws IOException, InterruptedException {
        ipInNamespace(
                from,
                "neigh replace %s lladdr %s dev to%d nud permanent"
                        .formatted(linkAddress(to, from), macAddress, to));
    }

    private void remove() throws IOException, InterruptedException {
        String existing = ip("netns list");
        for (int node : ALL_NODES) {
            if (existing.contains(namespace(node))) {
                ip("netns del " + namespace(node));
            }
        }
    }

    private void removeQuietly() {
        try {
            remove();
        } catch (IOException e) {
            LOG.warn("network=namespaces cleanup=failed prefix=\"{}\"", namePrefix, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String namespace(int node) {
        return namePrefix + "-" + node;
    }

    /** Returns a node's IP address on its veth link to another node. */
    private String linkAddress(int node, int other) {
        return "10.%d.%d%d.%d"
                .formatted(secondOctet, Math.min(node, other), Math.max(node, other), node);
    }

    private static String macAddress(int node, int other) {
        return "02:00:00:00:%02d:%02d".formatted(node, other);
    }

    private void ipInNamespace(int node, String arguments)
            throws IOException, InterruptedException {
        ip("-n " + namespace(node) + " " + arguments);
    }

    private static String ip(String arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(List.of(arguments.split(" ")));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(COMMAND_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                || process.exitValue() != 0) {
            throw new IOException("ip " + arguments + ": " + output.strip());
        }
        return output;
    }
}
