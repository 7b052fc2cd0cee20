package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.List;

/**
 * An RRset: all records with the same owner and type.
 *
 * @param signatures the RRSIG records that cover it; empty in an unsigned zone
 * @param targets the distinct target names in the RDATA
 */
record RecordSet(
        int type,
        List<ResourceRecord> records,
        List<ResourceRecord> signatures,
        List<DomainName> targets) {
    RecordSet {
        records = List.copyOf(records);
        signatures = List.copyOf(signatures);
        targets = List.copyOf(targets);
    }

    /** Returns a copy with the TTLs of all records and signatures capped. */
    RecordSet withTtlAtMost(long seconds) {
        return new RecordSet(
                type, withTtlAtMost(records, seconds), withTtlAtMost(signatures, seconds), targets);
    }

    private static List<ResourceRecord> withTtlAtMost(List<ResourceRecord> records, long seconds) {
        return records.stream()
                .map(record -> record.withTtl(Math.min(record.ttl(), seconds)))
                .toList();
    }
}
