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

/** Extracts the member zones from a catalog zone (RFC 9432). */
final class CatalogZoneParser {
    private static final byte[] SUPPORTED_VERSION_RDATA = {1, '2'};

    private CatalogZoneParser() {}

    /**
     * Maps each member zone to its member node, the owner name of the PTR record that lists it.
     *
     * @param allowedDomains the domains to which member zones are restricted (RFC 9432 §7)
     * @return empty if the zone is not a version 2 catalog (RFC 9432 §4.2.1)
     */
    static Optional<Map<DomainName, DomainName>> memberZones(
            Zone catalog, List<DomainName> allowedDomains) {
        DomainName version = DomainName.below(catalog.origin(), "version");
        DomainName zones = DomainName.below(catalog.origin(), "zones");
        boolean isSupported = false;
        Map<DomainName, DomainName> members = new HashMap<>();
        for (ResourceRecord record : catalog.axfrRecords()) {
            if (record.type() == RecordType.TXT && record.owner().equals(version)) {
                isSupported = Arrays.equals(record.dataCopy(), SUPPORTED_VERSION_RDATA);
            } else if (record.type() == RecordType.PTR && record.owner().parent().equals(zones)) {
                record.target()
                        .filter(member -> allowedDomains.stream().anyMatch(member::isWithin))
                        .ifPresent(member -> members.putIfAbsent(member, record.owner()));
            }
        }
        return isSupported ? Optional.of(members) : Optional.empty();
    }
}
