package dev.portolan.model.service;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A public or private DNS name outside {@code clusterset.local} for an exported service ({@code
 * portolan.dev/v1alpha1 GlobalName}). It resolves to the gateways of the member clusters that
 * export the service, or to the load balancers of a route.
 */
public record GlobalName(Namespace namespace, String name, Spec spec) {
    public static final String KIND = "GlobalName";

    /** The load-balancing strategy that chooses the members in a DNS response. */
    public enum Strategy {
        /** All healthy members, lowest measured latency first. */
        Nearest,
        /** One member, chosen at random in proportion to its weight. */
        Weighted,
        /** The first healthy member in the list. */
        Failover,
        /** One member per client network, which stays the same while it is healthy. */
        Sticky,
        /**
         * The members for the client's country, else for its continent, else those without a
         * location; nearest first.
         */
        Geo
    }

    /**
     * A client's location from a GeoIP database. The codes are in upper case, or empty if unknown.
     */
    public record GeoLocation(String country, String continent) {
        public static final GeoLocation UNKNOWN = new GeoLocation("", "");
    }

    /**
     * A member cluster that may appear in responses.
     *
     * @param weight the weight for {@link Strategy#Weighted}; 1 by default
     * @param countries the ISO 3166-1 codes, such as {@code GB}, that it serves under {@link
     *     Strategy#Geo}
     * @param continents the GeoIP continent codes, such as {@code EU}, that it serves
     */
    public record Member(
            ClusterName cluster, int weight, List<String> countries, List<String> continents) {
        private static final Pattern COUNTRY = Pattern.compile("[A-Z]{2}");
        private static final Set<String> CONTINENTS =
                Set.of("AF", "AN", "AS", "EU", "NA", "OC", "SA");

        public Member {
            countries = upperCase(countries);
            continents = upperCase(continents);
            for (String country : countries) {
                if (!COUNTRY.matcher(country).matches()) {
                    throw new IllegalArgumentException(
                            "a country must be a two-letter code such as GB, not \""
                                    + country
                                    + "\"");
                }
            }
            for (String continent : continents) {
                if (!CONTINENTS.contains(continent)) {
                    throw new IllegalArgumentException(
                            "a continent must be one of AF, AN, AS, EU, NA, OC and SA, not \""
                                    + continent
                                    + "\"");
                }
            }
            if (weight < 0) {
                throw new IllegalArgumentException(
                        "the weight of " + cluster + " must not be negative, but is " + weight);
            }
            weight = weight == 0 ? 1 : weight;
        }

        private static List<String> upperCase(List<String> codes) {
            return List.copyOf(codes).stream()
                    .map(code -> code.toUpperCase(Locale.ROOT))
                    .distinct()
                    .toList();
        }

        private boolean hasGeoTargets() {
            return !countries.isEmpty() || !continents.isEmpty();
        }
    }

    /**
     * The name and its routing.
     *
     * @param hostname the fully qualified name in lower case, such as {@code shop.example.org}
     * @param service an exported Service in the same namespace; empty if there is a route
     * @param members the eligible members, in priority order for {@link Strategy#Failover}; empty
     *     for all that export the service
     * @param ttl the TTL of the records in seconds; 30 by default
     */
    public record Spec(
            String hostname,
            String service,
            Optional<RouteReference> route,
            Strategy strategy,
            List<Member> members,
            int ttl) {
        private static final Pattern HOSTNAME =
                Pattern.compile(
                        "(?=.{1,253}$)([a-z0-9_]([a-z0-9-]{0,61}[a-z0-9])?\\.)+"
                                + "[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");
        private static final int MAX_MEMBERS = 256;
        private static final int DEFAULT_TTL_SECONDS = 30;
        private static final int MAX_TTL_SECONDS = 86_400;

        public Spec {
            hostname = DnsEndpoint.canonicalName(hostname);
            if (!HOSTNAME.matcher(hostname).matches()) {
                throw new IllegalArgumentException(
                        "hostname must be a fully qualified DNS name such as shop.example.org, not"
                                + " \""
                                + hostname
                                + "\"");
            }
            if (service.isEmpty() == route.isEmpty() || service.contains(":")) {
                throw new IllegalArgumentException(
                        "set either service to the name of an exported Service, or route to the"
                                + " kind and name of an Ingress, HTTPRoute or GRPCRoute");
            }
            strategy = strategy == null ? Strategy.Nearest : strategy;
            members = List.copyOf(members);
            if (members.size() > MAX_MEMBERS) {
                throw new IllegalArgumentException(
                        "members may have at most %d entries, not %d; omit it to use all exporters"
                                .formatted(MAX_MEMBERS, members.size()));
            }
            if (strategy == Strategy.Failover && members.isEmpty()) {
                throw new IllegalArgumentException(
                        "the strategy Failover needs members, in priority order");
            }
            if (strategy == Strategy.Geo && members.stream().noneMatch(Member::hasGeoTargets)) {
                throw new IllegalArgumentException(
                        "the strategy Geo needs at least one member with countries or continents");
            }
            if (ttl < 0 || ttl > MAX_TTL_SECONDS) {
                throw new IllegalArgumentException(
                        "ttl must be from 0 to " + MAX_TTL_SECONDS + " seconds, not " + ttl);
            }
            ttl = ttl == 0 ? DEFAULT_TTL_SECONDS : ttl;
        }
    }

    /**
     * Decodes a GlobalName object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static GlobalName read(Document document) {
        return document.decodeCached(GlobalName.class, GlobalName::decode);
    }

    /** Returns the key of the route in the members, unless the name leads to a Service. */
    public Optional<ResourceKey> routeKey() {
        return spec.route().map(route -> route.keyIn(namespace));
    }

    private static GlobalName decode(Document document) {
        return new GlobalName(
                document.namespace(), document.name(), document.read(Spec.class, "spec"));
    }
}
