package dev.portolan.dns.kubernetes;

import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The options of the {@code kubernetes} plugin that determine which objects get DNS records, and in
 * which zones.
 *
 * @param zones the served zones; reverse zones get PTR records
 * @param clusterSetZones the subset of the zones that serves ServiceImports (KEP-1645)
 * @param usePodNames whether an endpoint without a hostname is named after its pod
 * @param ignoreEmptyServices whether a ClusterIP service without ready endpoints gets NXDOMAIN
 * @param zonal whether a query can select endpoints by topology zone
 * @param namespaces the exposed namespaces, or empty for all
 * @param fallthrough the zones in which unknown names go to the next plugin, if configured
 */
public record ClusterDnsSettings(
        List<DomainName> zones,
        List<DomainName> clusterSetZones,
        int ttlSeconds,
        PodMode pods,
        boolean usePodNames,
        boolean ignoreEmptyServices,
        boolean zonal,
        Set<String> namespaces,
        List<DomainName> fallthrough) {

    public ClusterDnsSettings {
        zones = List.copyOf(zones);
        clusterSetZones = List.copyOf(clusterSetZones);
        namespaces = Set.copyOf(namespaces);
        fallthrough = List.copyOf(fallthrough);
    }

    /**
     * The modes of the {@code pods} option, which controls {@code ADDRESS.NAMESPACE.pod} records.
     */
    public enum PodMode {
        DISABLED,
        /** Answers for any well-formed address, without checking that a pod has it. */
        INSECURE,
        /** Answers only if a pod in the namespace has the address. */
        VERIFIED
    }

    /** Returns true if the zone serves ServiceImports instead of local Services. */
    public boolean isClusterSet(DomainName zone) {
        return clusterSetZones.contains(zone);
    }

    /** Returns the zone for PTR targets of local services. */
    Optional<DomainName> primaryZone() {
        return zones.stream().filter(zone -> !zone.isReverse() && !isClusterSet(zone)).findFirst();
    }

    /** Returns the zone for PTR targets of imported services. */
    Optional<DomainName> clusterSetZone() {
        return clusterSetZones.stream().findFirst();
    }

    public boolean fallsThrough(DomainName name) {
        return name.isWithinAny(fallthrough);
    }

    /** Returns true if the settings allow records for the namespace. */
    boolean exposes(String namespace) {
        return namespaces.isEmpty() || namespaces.contains(namespace);
    }
}
