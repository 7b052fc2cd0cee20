package dev.portolan.discovery.member;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ImmutableCopy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Latency and reachability between member clusters, as measured by their agents.
 *
 * @param unreachable for each member, the members whose gateways fail its probes
 * @param podNetworks the name of each member's shared pod network, if it has one
 */
public record NetworkPaths(
        LatencyMatrix latency,
        Map<ClusterName, Set<ClusterName>> unreachable,
        Map<ClusterName, String> podNetworks) {
    public static final NetworkPaths NONE = allReachable(LatencyMatrix.EMPTY);

    public NetworkPaths {
        unreachable = ImmutableCopy.of(unreachable);
        podNetworks = ImmutableCopy.of(podNetworks);
    }

    /** Returns paths on which every gateway is reachable. */
    public static NetworkPaths allReachable(LatencyMatrix latency) {
        return new NetworkPaths(latency, Map.of(), Map.of());
    }

    public static NetworkPaths of(Iterable<MemberCluster> members) {
        Map<ClusterName, Set<ClusterName>> unreachable = new HashMap<>();
        Map<ClusterName, String> podNetworks = new HashMap<>();
        for (MemberCluster member : members) {
            List<ClusterName> unreachablePeers = member.status().unreachable();
            if (!unreachablePeers.isEmpty()) {
                unreachable.put(member.name(), Set.copyOf(unreachablePeers));
            }
            if (!member.spec().podNetwork().isEmpty()) {
                podNetworks.put(member.name(), member.spec().podNetwork());
            }
        }
        return new NetworkPaths(LatencyMatrix.of(members), unreachable, podNetworks);
    }

    /** Returns true if pods of one member reach pods of the other without a gateway. */
    public boolean sharePodNetwork(ClusterName from, ClusterName to) {
        String network = podNetworks.get(from);
        return from.equals(to) || (network != null && network.equals(podNetworks.get(to)));
    }

    public boolean isUnreachable(ClusterName from, ClusterName to) {
        return !from.equals(to) && unreachable.getOrDefault(from, Set.of()).contains(to);
    }
}
