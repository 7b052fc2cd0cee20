package dev.portolan.propagation.imports;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.HostPort;

import java.util.List;
import java.util.Optional;

/**
 * The route from one member to one exporter of a service's port, for xDS, {@code portolan doctor}
 * and the console.
 *
 * @param latencyMillis the round trip that the agents have measured
 * @param addresses the ready addresses that a caller dials; empty behind a managed gateway
 * @param namespaces the namespaces that the caller's gateway admits; empty for all
 */
public record MemberRoute(
        ClusterName member,
        Via via,
        State state,
        int readyEndpoints,
        Optional<Double> latencyMillis,
        List<HostPort> addresses,
        List<String> namespaces) {
    /** The means by which a call reaches the exporter. */
    public enum Via {
        OwnMember,
        PodNetwork,
        ManagedGateway,
        LoadBalancer,
        None
    }

    /** The usability of a route, best first. */
    public enum State {
        Healthy,
        /** The exporting member, or the service in it, is drained. */
        Drained,
        /** The exporting member is unknown, or neither Ready nor Serving. */
        NotServing,
        /** The caller's agent or gateway cannot reach the exporter. */
        Unreachable,
        NoEndpoints,
        NoRoute,
        NotAllowed
    }

    public MemberRoute {
        addresses = List.copyOf(addresses);
        namespaces = List.copyOf(namespaces);
    }

    /** Returns true if the route gets calls when no other has a better state. */
    public boolean canServe() {
        return state.compareTo(State.Unreachable) <= 0;
    }
}
