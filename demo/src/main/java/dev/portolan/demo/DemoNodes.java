package dev.portolan.demo;

import dev.portolan.config.PortolanConfig;
import dev.portolan.config.SecurityConfig;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The settings of the demo's control nodes. The first node can use the default ports; the others
 * use ephemeral ports.
 *
 * @param serverNames additional addresses for the API server's certificate
 * @param nearestMember the member nearest to the control cluster
 * @param wellKnownPorts true if the first node listens on 8443 to 8445 and 1053 instead of
 *     ephemeral ports
 */
record DemoNodes(
        DemoEngine engine,
        DemoFiles files,
        List<String> serverNames,
        ClusterName nearestMember,
        boolean wellKnownPorts) {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int HISTORY_CHANGES = 20_000;
    private static final int HISTORY_MEGABYTES = 64;
    private static final int REQUESTS_PER_CLIENT = 1024;

    private static final int DNS_PORT = 1053;

    /** A short DNS ramp-up, so that the user can watch a recovered member regain its traffic. */
    private static final Duration SLOW_START = Duration.ofSeconds(10);

    DemoNodes {
        serverNames = List.copyOf(serverNames);
    }

    List<PortolanConfig> configs(int count, PortolanConfig.Telemetry telemetry) {
        List<PortolanConfig.Peer> peers = allocatePeers(count);
        return IntStream.range(0, count).mapToObj(i -> config(i, peers, telemetry)).toList();
    }

    /**
     * Writes a node's Corefile. It extends the built-in one with {@code spill}, which omits full
     * members, {@code why}, which explains answers, and {@code reload}, so that the user can edit
     * it while the demo runs.
     */
    private Path writeCorefile(int index, boolean wellKnown) {
        Path file = files.corefile(index);
        try {
            Files.writeString(
                    file,
                    """
                    clusterset.local:%1$d in-addr.arpa:%1$d ip6.arpa:%1$d {
                        bind 127.0.0.1
                        errors
                        reload 2s 1s
                        health %2$s
                        ready %3$s
                        prometheus %4$s
                        portolan {
                            spill 90
                            why
                        }
                    }
                    """
                            .formatted(
                                    wellKnown ? DNS_PORT : 0,
                                    loopback(wellKnown ? 8080 : 0),
                                    loopback(wellKnown ? 8181 : 0),
                                    loopback(wellKnown ? 9153 : 0)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        return file;
    }

    private PortolanConfig config(
            int index, List<PortolanConfig.Peer> peers, PortolanConfig.Telemetry telemetry) {
        boolean wellKnown = wellKnownPorts && index == 0;
        return new PortolanConfig(
                new PortolanConfig.Node(peers.get(index).name(), files.node(index)),
                new PortolanConfig.Control(
                        engine.engine(),
                        engine.etcd(),
                        peers.get(index).address(),
                        engine.etcd().isPresent() ? List.of() : peers,
                        false,
                        Duration.ofSeconds(1),
                        Duration.ofMillis(200),
                        HISTORY_CHANGES,
                        HISTORY_MEGABYTES,
                        REQUESTS_PER_CLIENT,
                        Optional.empty()),
                PortolanConfig.Storage.forHeap(Runtime.getRuntime().maxMemory()),
                new PortolanConfig.Api(
                        loopback(wellKnown ? 8443 : 0), files.pki(), serverNames, List.of()),
                new PortolanConfig.Grpc(loopback(wellKnown ? 8444 : 0)),
                new PortolanConfig.Console(Optional.of(loopback(wellKnown ? 8445 : 0))),
                new PortolanConfig.Xds(Optional.empty()),
                PortolanConfig.Fairness.DEFAULT,
                SecurityConfig.DEFAULTS,
                new PortolanConfig.Dns(
                        Optional.of(writeCorefile(index, wellKnown)),
                        Optional.of(nearestMember.value()),
                        loopback(wellKnown ? DNS_PORT : 0),
                        loopback(wellKnown ? 8080 : 0),
                        loopback(wellKnown ? 8181 : 0),
                        loopback(wellKnown ? 9153 : 0),
                        new PortolanConfig.DnsUdp(false, Optional.empty(), 0),
                        SLOW_START,
                        List.of()),
                new PortolanConfig.Members(Duration.ofSeconds(3), Duration.ofMillis(500)),
                PortolanConfig.Inventory.DEFAULTS,
                PortolanConfig.Alerts.DEFAULTS,
                new PortolanConfig.Volumes(Duration.ofMillis(500)),
                telemetry);
    }

    private static HostPort loopback(int port) {
        return new HostPort(LOOPBACK, port);
    }

    private static List<PortolanConfig.Peer> allocatePeers(int count) {
        List<PortolanConfig.Peer> peers = new ArrayList<>();
        for (int port : LocalPorts.findFree(count)) {
            peers.add(new PortolanConfig.Peer("node-" + (peers.size() + 1), loopback(port)));
        }
        return peers;
    }
}
