package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.zone.Zone;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Extracts the member zones from a catalog zone (RFC 9432).
 */
final class Catalog {
    private static final byte[] VERSION = {1, '2'};

    private Catalog() {}

    /**
 * Maps each member zone to its member node, the owner name of the PTR record that lists it.
 * @param allowed the domains to which member zones are restricted (RFC 9432 §7)
 * @return empty if the zone is not a version 2 catalog (RFC 9432 §4.2.1)
 */
    static Optional<Map<DomainName, DomainName>> members(Zone catalog, List<DomainName> allowed) {
        DomainName version = DomainName.below(catalog.origin(), "version");
        DomainName zones = DomainName.below(catalog.origin(), "zones");
        boolean isKnown = false;
        Map<DomainName, DomainName> members = new HashMap<>();
        for (ResourceRecord record : catalog.transfer()) {
            if (record.type() == RecordType.TXT && record.owner().equals(version)) {
                isKnown = Arrays.equals(record.dataCopy(), VERSION);
            } else if (record.type() == RecordType.PTR && record.owner().parent().equals(zones)) {
                record.target()
                        .filter(member -> allowed.stream().anyMatch(member::isWithin))
                        .ifPresent(member -> members.putIfAbsent(member, record.owner()));
            }
        }
        return isKnown ? Optional.of(members) : Optional.empty();
    }
}
