package dev.portolan.discovery.names;

import dev.portolan.model.service.ZoneDelegation;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * All ZoneDelegations, indexed by zone. A ZoneDelegation allows namespaces to publish names in a
 * DNS zone; it creates no NS records. Names are in lower case and without the last dot. Immutable.
 */
final class DelegatedZones {
    /** The service discovery zones, which cannot be delegated. */
    private static final List<String> RESERVED = List.of("clusterset.local", "cluster.local");

    private final Map<String, Set<String>> namespacesByZone = new HashMap<>();
    private final Set<String> zoneAncestors = new HashSet<>();

    /** The namespaces that have a delegation of a zone to themselves. */
    private final Map<String, Set<String>> apexNamespacesByZone = new HashMap<>();

    DelegatedZones(Collection<ZoneDelegation> delegations) {
        for (ZoneDelegation delegation : delegations) {
            namespacesByZone
                    .computeIfAbsent(delegation.spec().zone(), _ -> new HashSet<>())
                    .addAll(delegation.spec().namespaces());
            addAncestors(delegation.spec().zone(), zoneAncestors);
            if (delegation.spec().namespaces().size() == 1) {
                apexNamespacesByZone
                        .computeIfAbsent(delegation.spec().zone(), _ -> new HashSet<>())
                        .addAll(delegation.spec().namespaces());
            }
        }
        RESERVED.forEach(zone -> addAncestors(zone, zoneAncestors));
    }

    /** Returns true if a delegated or reserved zone begins at or below the name. */
    boolean leadsToZone(String name) {
        return namespacesByZone.containsKey(name)
                || zoneAncestors.contains(name)
                || RESERVED.contains(name);
    }

    /**
     * Returns the reason why a namespace may not publish the name that it claims, or empty if it
     * may.
     */
    Optional<String> denialReason(NameClaim claim) {
        String name = claim.name();
        String namespace = claim.source().namespace().name();
        if (RESERVED.stream().anyMatch(zone -> name.equals(zone) || name.endsWith("." + zone))) {
            return Optional.of(name + " is reserved for service discovery; use a ServiceExport");
        }
        String zone = zoneOf(name);
        Set<String> allowed = namespacesByZone.getOrDefault(zone, Set.of());
        boolean isOpen = allowed.contains(ZoneDelegation.ALL_NAMESPACES);
        if (!isOpen && !allowed.contains(namespace)) {
            return Optional.of(
                    "%s is not delegated to namespace %s; ask an administrator for a ZoneDelegation"
                            .formatted(name, namespace));
        }
        boolean redirectsSubtree = claim.provides("NS") || claim.provides("DNAME");
        if (redirectsSubtree && zoneAncestors.contains(name)) {
            return Optional.of(
                    "an NS or DNAME record at %s would hide a delegated zone below it; use another name"
                            .formatted(name));
        }
        boolean isShared = isOpen || allowed.size() > 1;
        if (isShared && ("." + name).endsWith("._acme-challenge." + zone)) {
            return Optional.of(
                    "%s yields a certificate for all of %s, which namespaces share; ask an administrator to delegate it as a zone"
                            .formatted(name, zone));
        }
        if (isShared
                && (branchOf(name).equals("*." + zone)
                        || (redirectsSubtree && name.equals(zone)))) {
            return Optional.of(
                    "%s would cover all of %s, which namespaces share; use a name further down"
                            .formatted(name, zone));
        }
        if (isShared
                && (name.startsWith("_acme-challenge.") || name.startsWith("*."))
                && zoneAncestors.contains(parentOf(name))) {
            return Optional.of(
                    "%s yields a certificate for a delegated zone below %s; use another name"
                            .formatted(name, parentOf(name)));
        }
        if (isShared
                && branchOf(name).equals(zone)
                && !apexNamespacesByZone.getOrDefault(zone, Set.of()).contains(namespace)) {
            return Optional.of(
                    "%s can prove control of %s, which namespaces share; ask an administrator for a ZoneDelegation that names only %s"
                            .formatted(name, zone, namespace));
        }
        return Optional.empty();
    }

    /**
     * Returns the unit of ownership for a delegated name: its ancestor directly below the zone
     * apex. Underscored names such as {@code _dmarc} describe the apex, so they belong to it (RFC
     * 8552).
     */
    String branchOf(String name) {
        String zone = zoneOf(name);
        String branch =
                name.substring(name.lastIndexOf('.', name.length() - zone.length() - 2) + 1);
        return branch.startsWith("_") ? zone : branch;
    }

    /** Returns the longest delegated zone that contains the name, or the empty string. */
    private String zoneOf(String name) {
        String zone = name;
        while (!zone.isEmpty() && !namespacesByZone.containsKey(zone)) {
            zone = parentOf(zone);
        }
        return zone;
    }

    static void addAncestors(String name, Set<String> ancestors) {
        String parent = parentOf(name);
        while (!parent.isEmpty() && ancestors.add(parent)) {
            parent = parentOf(parent);
        }
    }

    private static String parentOf(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? "" : name.substring(dot + 1);
    }
}
