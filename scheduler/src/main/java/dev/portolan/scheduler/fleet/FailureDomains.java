package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.SpreadRule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Groups clusters into failure domains by region, provider, zone or label. Clusters with
 * overlapping zones are merged transitively (union-find). A cluster without a value for the key
 * forms its own domain.
 */
final class FailureDomains {
    private FailureDomains() {}

    /**
     * Returns each cluster's domain, identified by the index of the domain's first cluster.
     *
     * @param topologyKey a field or label name, as in {@link SpreadRule}
     */
    static int[] of(List<MemberCluster> members, String topologyKey) {
        int[] parent = IntStream.range(0, members.size()).toArray();
        Map<String, Integer> firstClusterByDomain = new HashMap<>();
        for (int c = 0; c < parent.length; c++) {
            for (String domain : domainNames(members.get(c), topologyKey)) {
                union(parent, firstClusterByDomain.getOrDefault(domain, c), c);
                firstClusterByDomain.putIfAbsent(domain, c);
            }
        }
        for (int c = 0; c < parent.length; c++) {
            parent[c] = root(parent, c);
        }
        return parent;
    }

    private static void union(int[] parent, int cluster, int other) {
        int a = root(parent, cluster);
        int b = root(parent, other);
        parent[Math.max(a, b)] = Math.min(a, b);
    }

    private static int root(int[] parent, int cluster) {
        int current = cluster;
        while (parent[current] != current) {
            current = parent[current];
        }
        return current;
    }

    private static List<String> domainNames(MemberCluster member, String topologyKey) {
        MemberCluster.Spec spec = member.spec();
        return switch (topologyKey) {
            case SpreadRule.CLUSTER -> List.of();
            case "region" -> listIfSet(spec.region());
            case "provider" -> listIfSet(spec.provider());
            case "zone" -> spec.zones().stream().map(zone -> spec.region() + "/" + zone).toList();
            default -> listIfSet(member.labels().getOrDefault(topologyKey, ""));
        };
    }

    private static List<String> listIfSet(String domain) {
        return domain.isEmpty() ? List.of() : List.of(domain);
    }
}
