package dev.portolan.discovery;

import dev.portolan.discovery.EndpointPicker.Candidate;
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
 * Applies the load-balancing strategy of a GlobalName to choose the gateway addresses for one query. Stateless.
 */
public final class GlobalNameAnswer {
    /**
 * The sticky strategy treats a /24 (IPv4) or /56 (IPv6) as one client.
 */
    private static final int NETWORK_BYTES_V4 = 3;

    private static final int NETWORK_BYTES_V6 = 7;

    private GlobalNameAnswer() {}

    /**
 * Returns gateway addresses in order of preference, or an empty list if no exporter qualifies.
 * @param candidates the evaluated exporters, best first
 * @param client the client's address, 4 or 16 bytes
 * @param place the client's location, used only by {@link GlobalName.Strategy#Geo}
 * @param random used only by {@link GlobalName.Strategy#Weighted}
 */
    public static List<String> addresses(
            GlobalName.Spec name,
            List<Candidate> candidates,
            byte[] client,
            GlobalName.Place place,
            RandomGenerator random) {
        List<Candidate> chosen = candidates.stream().filter(Candidate::chosen).toList();
        List<Candidate> answered =
                switch (name.strategy()) {
                    case Nearest -> chosen;
                    case Geo -> forPlace(name, chosen, place);
                    case Weighted -> byWeight(name, chosen, random).stream().toList();
                    case Failover ->
                            least(chosen, candidate -> position(name, candidate.cluster()));
                    case Sticky -> least(chosen, candidate -> draw(client, candidate.cluster()));
                };
        return answered.stream()
                .flatMap(candidate -> candidate.exporter().gatewayAddresses().stream())
                .toList();
    }

    private static List<Candidate> least(
            List<Candidate> candidates, ToLongFunction<Candidate> number) {
        return candidates.stream().min(Comparator.comparingLong(number)).stream().toList();
    }

    /**
 * Returns the candidates that match the client's location most specifically.
 */
    private static List<Candidate> forPlace(
            GlobalName.Spec name, List<Candidate> candidates, GlobalName.Place place) {
        Map<Integer, List<Candidate>> bySuitability =
                candidates.stream()
                        .collect(
                                Collectors.groupingBy(
                                        one -> suitability(name, one.cluster(), place)));
        return bySuitability.entrySet().stream()
                .max(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .orElse(List.of());
    }

    /**
 * Returns 3 for a country match, 2 for a continent match, 1 for a member without locations, and otherwise 0.
 */
    private static int suitability(
            GlobalName.Spec name, ClusterName cluster, GlobalName.Place place) {
        return name.members().stream()
                .filter(member -> member.cluster().equals(cluster))
                .findFirst()
                .map(member -> suitability(member, place))
                .orElse(1);
    }

    private static int suitability(GlobalName.Member member, GlobalName.Place place) {
        if (member.countries().contains(place.country())) {
            return 3;
        }
        if (member.continents().contains(place.continent())) {
            return 2;
        }
        return member.countries().isEmpty() && member.continents().isEmpty() ? 1 : 0;
    }

    private static Optional<Candidate> byWeight(
            GlobalName.Spec name, List<Candidate> chosen, RandomGenerator random) {
        long sum = chosen.stream().mapToLong(one -> weight(name, one.cluster())).sum();
        if (sum == 0) {
            return Optional.empty();
        }
        long drawn = random.nextLong(sum);
        for (Candidate candidate : chosen) {
            drawn -= weight(name, candidate.cluster());
            if (drawn < 0) {
                return Optional.of(candidate);
            }
        }
        throw new IllegalStateException("random value exceeds the total weight");
    }

    private static int weight(GlobalName.Spec name, ClusterName cluster) {
        return name.members().stream()
                .filter(member -> member.cluster().equals(cluster))
                .mapToInt(GlobalName.Member::weight)
                .findFirst()
                .orElse(1);
    }

    private static int position(GlobalName.Spec name, ClusterName cluster) {
        return name.members().stream().map(GlobalName.Member::cluster).toList().indexOf(cluster);
    }

    /**
 * Hashes the client's network with a member's name; the lowest hash wins. When a member disappears, only its own clients move.
 */
    private static long draw(byte[] client, ClusterName cluster) {
        int length = client.length == 4 ? NETWORK_BYTES_V4 : NETWORK_BYTES_V6;
        long hash = Arrays.hashCode(Arrays.copyOf(client, length));
        hash = hash * 0x9E3779B97F4A7C15L + cluster.value().hashCode();
        hash = (hash ^ hash >>> 30) * 0xBF58476D1CE4E5B9L;
        hash = (hash ^ hash >>> 27) * 0x94D049BB133111EBL;
        return hash ^ hash >>> 31;
    }
}
