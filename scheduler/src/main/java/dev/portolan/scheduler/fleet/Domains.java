package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.SpreadRule;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Groups clusters into failure domains by region, provider, zone or label. Clusters with overlapping zones are merged transitively (union-find). A cluster without a value for the key forms its own domain.
 */
final class Domains {
    private Domains() {}

    /**
 * Returns each cluster's domain, identified by the index of the domain's first cluster.
 * @param by a field or label name, as in {@link SpreadRule}
 */
    static int[] of(List<MemberCluster> members, String by) {
        int[] first = IntStream.range(0, members.size()).toArray();
        Map<String, Integer> known = new HashMap<>();
        for (int c = 0; c < first.length; c++) {
            for (String place : places(members.get(c), by)) {
                join(first, known.getOrDefault(place, c), c);
                known.putIfAbsent(place, c);
            }
        }
        for (int c = 0; c < first.length; c++) {
            first[c] = root(first, c);
        }
        return first;
    }

    private static void join(int[] first, int one, int other) {
        int a = root(first, one);
        int b = root(first, other);
        first[Math.max(a, b)] = Math.min(a, b);
    }

    private static int root(int[] first, int cluster) {
        int at = cluster;
        while (first[at] != at) {
            at = first[at];
        }
        return at;
    }

    private static List<String> places(MemberCluster member, String by) {
        MemberCluster.Spec spec = member.spec();
        return switch (by) {
            case SpreadRule.CLUSTER -> List.of();
            case "region" -> named(spec.region());
            case "provider" -> named(spec.provider());
            case "zone" -> spec.zones().stream().map(zone -> spec.region() + "/" + zone).toList();
            default -> named(member.labels().getOrDefault(by, ""));
        };
    }

    private static List<String> named(String place) {
        return place.isEmpty() ? List.of() : List.of(place);
    }
}
