package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.AnswerRules;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;

/**
 * The parsed options of a {@code portolan} directive.
 *
 * @param zones the zones to serve; reverse zones get PTR records
 * @param servesEndpoints whether endpoint names and headless services resolve
 * @param fallthrough the zones in which unknown names pass to the next plugin, or empty if disabled
 * @param rules whether to follow CoreDNS or the RFCs where they differ
 * @param serverAddresses the addresses of this server, served as {@code ns.dns.ZONE}
 */
record PortolanPluginSettings(
        List<DomainName> zones,
        NamingSchema schema,
        int ttlSeconds,
        boolean servesEndpoints,
        List<DomainName> fallthrough,
        AnswerOptions answerOptions,
        AnswerRules rules,
        List<InetAddress> serverAddresses) {
    /**
     * The options that decide which addresses a client receives.
     *
     * @param spillPercent the CPU or memory utilization at which a member cluster is omitted,
     *     provided that a less loaded one is available
     * @param policy the ordering and filtering of healthy member clusters
     * @param maxAnswers the maximum number of addresses per address family in a response
     * @param ecsEnabled whether EDNS Client Subnet overrides the source address
     * @param whyEnabled whether a TXT query for {@code _why.SERVICE.NAMESPACE.svc} explains the
     *     selection
     * @param maxStaleness the maximum time to keep serving without confirmation from a Raft quorum
     */
    record AnswerOptions(
            int spillPercent,
            RoutingPreference.Policy policy,
            int maxAnswers,
            boolean ecsEnabled,
            boolean whyEnabled,
            Duration maxStaleness) {
        /** The default staleness limit: a stale answer is better than none. */
        static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

        static final AnswerOptions DEFAULT =
                new AnswerOptions(
                        RoutingPreference.NEVER_OVERLOADED,
                        RoutingPreference.Nearest.FIRST,
                        Integer.MAX_VALUE,
                        false,
                        false,
                        FOREVER);
    }

    PortolanPluginSettings {
        zones = List.copyOf(zones);
        fallthrough = List.copyOf(fallthrough);
        serverAddresses = List.copyOf(serverAddresses);
    }

    /** Returns the first forward zone, into which PTR records point. */
    DomainName primaryZone() {
        return zones.stream()
                .filter(zone -> !zone.isReverse())
                .findFirst()
                .orElse(zones.getFirst());
    }

    boolean fallsThrough(DomainName name) {
        return name.isWithinAny(fallthrough);
    }
}
