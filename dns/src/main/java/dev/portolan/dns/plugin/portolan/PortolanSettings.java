package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.Preference;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Rules;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The parsed options of a {@code portolan} directive.
 * @param zones the zones to serve; reverse zones get PTR records
 * @param endpoints whether endpoint names and headless services resolve
 * @param fallthrough the zones in which unknown names pass to the next plugin, or empty if disabled
 * @param rules whether to follow CoreDNS or the RFCs where they differ
 * @param own the addresses of this server, served as {@code ns.dns.ZONE}
 */
record PortolanSettings(
        List<DomainName> zones,
        Schema schema,
        int ttl,
        boolean endpoints,
        Optional<List<DomainName>> fallthrough,
        Choice choice,
        Rules rules,
        List<InetAddress> own) {
    /**
 * The options that decide which addresses a client receives.
 * @param spill the load at which a member cluster is omitted, provided that another one is available
 * @param policy the ordering and filtering of healthy member clusters
 * @param most the maximum number of addresses in a response
 * @param subnets whether EDNS Client Subnet overrides the source address
 * @param explained whether {@code _why.SERVICE.NAMESPACE.svc} explains the selection
 * @param stale the maximum time to keep serving without confirmation from a quorum
 */
    record Choice(
            int spill,
            Preference.Policy policy,
            int most,
            boolean subnets,
            boolean explained,
            Duration stale) {
        /**
 * The default staleness limit: a stale answer is better than none.
 */
        static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

        static final Choice ALL =
                new Choice(
                        ServiceCatalog.NEVER_OVERLOADED,
                        Preference.Nearest.FIRST,
                        Integer.MAX_VALUE,
                        false,
                        false,
                        FOREVER);
    }

    private static final DomainName REVERSE = DomainName.parse("arpa.");

    PortolanSettings {
        zones = List.copyOf(zones);
        fallthrough = fallthrough.map(List::copyOf);
        own = List.copyOf(own);
    }

    static boolean isReverse(DomainName zone) {
        return zone.isWithin(REVERSE);
    }

    /**
 * Returns the first forward zone, into which PTR records point.
 */
    DomainName primaryZone() {
        return zones.stream().filter(zone -> !isReverse(zone)).findFirst().orElse(zones.getFirst());
    }

    boolean fallsThrough(DomainName name) {
        return fallthrough.isPresent() && fallthrough.get().stream().anyMatch(name::isWithin);
    }
}
