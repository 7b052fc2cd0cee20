package dev.portolan.model.gateway;

import com.google.common.net.InetAddresses;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.HostPort;

import java.util.List;

/**
 * The routes of one exported service in one member's gateway. A route leads to one port of the
 * service, or of one pod if that is headless. Its ID is the same in all members.
 *
 * @param service {@code NAMESPACE/NAME}
 */
public record ServiceRoutes(
        String service,
        List<Outbound> outbound,
        List<Inbound> inbound,
        List<StickyPort> stickyPorts) {
    /** The first of the ports on which a gateway takes calls from its own member. */
    public static final int FIRST_PORT = 16_384;

    public static final int PORTS = 8_192;

    /** The number of groups into which session affinity hashes the clients. Each has one pod. */
    public static final int AFFINITY_SLOTS = 256;

    public ServiceRoutes {
        outbound = List.copyOf(outbound);
        inbound = List.copyOf(inbound);
        stickyPorts = List.copyOf(stickyPorts);
    }

    /**
     * A route for calls from this member's pods.
     *
     * @param port the gateway's port, which identifies the route
     * @param nearest whether only the nearest of the best targets get traffic
     * @param sticky whether one client address keeps its target
     */
    public record Outbound(
            String id, int port, boolean nearest, boolean sticky, List<Target> targets) {
        public Outbound {
            targets = List.copyOf(targets);
        }
    }

    /**
     * A member that serves a route.
     *
     * @param priority from 0 to 9; only the reachable targets with the lowest number get traffic
     * @param weight its ready endpoints
     * @param addresses the IP addresses to call directly; empty to call the member's gateway
     * @param namespaces the namespaces that may call; empty for all
     */
    public record Target(
            ClusterName member,
            int priority,
            int weight,
            List<HostPort> addresses,
            List<String> namespaces) {
        public Target {
            addresses = List.copyOf(addresses);
            namespaces = List.copyOf(namespaces);
        }
    }

    /**
     * A route for calls from other gateways.
     *
     * @param address the IP address of the Service or pod
     * @param members the members that may call; empty for all
     */
    public record Inbound(String id, HostPort address, List<String> members) {
        public Inbound {
            members = List.copyOf(members);
        }
    }

    /**
     * A port of the member's own Service, for which the gateway chooses each client's pod.
     *
     * @param address the cluster IP and the port
     * @param name the port's name in the EndpointSlices
     */
    public record StickyPort(HostPort address, String name) {
        public StickyPort {
            if (!InetAddresses.isInetAddress(address.host())) {
                throw new IllegalArgumentException(address + " is no IP address");
            }
        }
    }

    /** Returns true if a gateway needs to know the namespace of each caller. */
    public boolean restrictsNamespaces() {
        return outbound.stream()
                .flatMap(route -> route.targets().stream())
                .anyMatch(target -> !target.namespaces().isEmpty());
    }

    /**
     * Returns the number of routes, targets, addresses, callers and slots, which bounds the entries
     * in a gateway's map.
     */
    public long countEntries() {
        return outbound.size()
                + outbound.stream()
                        .flatMap(route -> route.targets().stream())
                        .mapToLong(target ->
                                1L + target.addresses().size() + target.namespaces().size())
                        .sum()
                + inbound.stream().mapToLong(route -> 1L + route.members().size()).sum()
                + (long) AFFINITY_SLOTS * stickyPorts.size();
    }
}
