package dev.portolan.discovery.routing;

import dev.portolan.discovery.routing.ExporterSelector.Candidate;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.service.GlobalName;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Chooses the gateway addresses for one query of a GlobalName, which publishes an exported service
 * under a hostname of the user's choice. Its load-balancing strategy picks among the exporting
 * members that the health ranking has marked as chosen. Stateless.
 */
public final class GlobalNameBalancer {
    /** The sticky strategy treats a /24 (IPv4) or /56 (IPv6) as one client. */
    private static final int NETWORK_BYTES_V4 = 3;

    private static final int NETWORK_BYTES_V6 = 7;

    private GlobalNameBalancer() {}

    /**
     * Returns gateway addresses in order of preference, or an empty list if no exporter qualifies.
     *
     * @param candidates the evaluated exporters, best first
     * @param client the client's address, 4 or 16 bytes
     * @param location the client's location, used only by {@link GlobalName.Strategy#Geo}
     * @param random used only by {@link GlobalName.Strategy#Weighted}
     */
    public static List<String> addresses(
            GlobalName.Spec spec,
            List<Candidate> candidates,
            byte[] client,
            GlobalName.GeoLocation location,
            RandomGenerator random) {
        List<Candidate> chosen = candidates.stream().filter(Candidate::chosen).toList();
        List<Candidate> selected =
                switch (spec.strategy()) {
                    case Nearest -> chosen;
                    case Geo -> bestGeoMatches(spec, chosen, location);
                    case Weighted -> pickByWeight(spec, chosen, random).stream().toList();
                    case Failover ->
                            minBy(chosen, candidate -> failoverOrder(spec, candidate.cluster()));
                    case Sticky ->
                            minBy(chosen, candidate -> rendezvousHash(client, candidate.cluster()));
                };
        return selected.stream()
                .flatMap(candidate -> candidate.exporter().gatewayAddresses().stream())
                .toList();
    }

    private static List<Candidate> minBy(
            List<Candidate> candidates, ToLongFunction<Candidate> sortKey) {
        return candidates.stream().min(Comparator.comparingLong(sortKey)).stream().toList();
    }

    /** Returns the candidates that match the client's location most specifically. */
    private static List<Candidate> bestGeoMatches(
            GlobalName.Spec spec, List<Candidate> candidates, GlobalName.GeoLocation location) {
        Map<Integer, List<Candidate>> byGeoScore =
                candidates.stream()
                        .collect(
                                Collectors.groupingBy(candidate ->
                                        geoScore(spec, candidate.cluster(), location)));
        return byGeoScore.entrySet().stream()
                .max(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .orElse(List.of());
    }

    /**
     * Returns 3 for a country match, 2 for a continent match, 1 for a member without locations, and
     * otherwise 0.
     */
    private static int geoScore(
            GlobalName.Spec spec, ClusterName cluster, GlobalName.GeoLocation location) {
        return spec.members().stream()
                .filter(member -> member.cluster().equals(cluster))
                .findFirst()
                .map(member -> geoScore(member, location))
                .orElse(1);
    }

    private static int geoScore(GlobalName.Member member, GlobalName.GeoLocation location) {
        if (member.countries().contains(location.country())) {
            return 3;
        }
        if (member.continents().contains(location.continent())) {
            return 2;
        }
        return member.countries().isEmpty() && member.continents().isEmpty() ? 1 : 0;
    }

    private static Optional<Candidate> pickByWeight(
            GlobalName.Spec spec, List<Candidate> chosen, RandomGenerator random) {
        long totalWeight = chosen.stream().mapToLong(entry -> weight(spec, entry.cluster())).sum();
        if (totalWeight == 0) {
            return Optional.empty();
        }
        long drawn = random.nextLong(totalWeight);
        for (Candidate candidate : chosen) {
            drawn -= weight(spec, candidate.cluster());
            if (drawn < 0) {
                return Optional.of(candidate);
            }
        }
        throw new IllegalStateException("random value exceeds the total weight");
    }

    private static int weight(GlobalName.Spec spec, ClusterName cluster) {
        return spec.members().stream()
                .filter(member -> member.cluster().equals(cluster))
                .mapToInt(GlobalName.Member::weight)
                .findFirst()
                .orElse(1);
    }

    private static int failoverOrder(GlobalName.Spec spec, ClusterName cluster) {
        return spec.members().stream().map(GlobalName.Member::cluster).toList().indexOf(cluster);
    }

    /**
     * Hashes the client's network with a member's name; the lowest hash wins. When a member
     * disappears, only its own clients move.
     */
    private static long rendezvousHash(byte[] client, ClusterName cluster) {
        int length = client.length == 4 ? NETWORK_BYTES_V4 : NETWORK_BYTES_V6;
        long hash = Arrays.hashCode(Arrays.copyOf(client, length));
        hash = hash * 0x9E3779B97F4A7C15L + cluster.value().hashCode();
        hash = (hash ^ hash >>> 30) * 0xBF58476D1CE4E5B9L;
        hash = (hash ^ hash >>> 27) * 0x94D049BB133111EBL;
        return hash ^ hash >>> 31;
    }
}
