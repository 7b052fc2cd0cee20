package dev.portolan.dns.zone;

import dev.portolan.dns.wire.ResourceRecord;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The difference between two versions of a zone, as in an IXFR (RFC 1995 §4).
 *
 * @param oldSoa the SOA of the older version
 * @param newSoa the SOA of the newer version
 * @param removed the deleted records, without the SOA
 * @param added the new records, without the SOA
 */
public record ZoneChange(
        ResourceRecord oldSoa,
        ResourceRecord newSoa,
        List<ResourceRecord> removed,
        List<ResourceRecord> added) {
    public ZoneChange {
        removed = List.copyOf(removed);
        added = List.copyOf(added);
    }

    static ZoneChange between(Zone older, Zone newer) {
        Set<ResourceRecord> oldRecords = new LinkedHashSet<>(older.withoutSoa());
        Set<ResourceRecord> newRecords = new LinkedHashSet<>(newer.withoutSoa());
        return new ZoneChange(
                older.soa(),
                newer.soa(),
                difference(oldRecords, newRecords),
                difference(newRecords, oldRecords));
    }

    private static List<ResourceRecord> difference(
            Set<ResourceRecord> records, Set<ResourceRecord> others) {
        return records.stream().filter(record -> !others.contains(record)).toList();
    }

    /** Returns the number of records in the IXFR, including both SOAs. */
    int size() {
        return removed.size() + added.size() + 2;
    }

    /**
     * Applies the change in place to the older version's records, without the SOA.
     *
     * @throws ZoneException if a record to delete is missing, which means that the change is based
     *     on other data
     */
    void applyTo(Set<ResourceRecord> records) throws ZoneException {
        for (ResourceRecord record : removed) {
            if (!records.remove(record)) {
                throw new ZoneException(
                        "the change deletes a record that is not in the zone: " + record);
            }
        }
        records.addAll(added);
    }
}
