package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Groups records into RRsets, the unit that DNSSEC signs.
 */
final class RecordSets {
    private RecordSets() {}

    /**
 * Groups records by owner and type, in order of first appearance.
 */
    static List<List<ResourceRecord>> of(List<ResourceRecord> records) {
        List<List<ResourceRecord>> sets = new ArrayList<>(records.size());
        for (ResourceRecord record : records) {
            add(sets, record);
        }
        return sets;
    }

    private static void add(List<List<ResourceRecord>> sets, ResourceRecord record) {
        for (List<ResourceRecord> set : sets) {
            if (isOneSet(set.getFirst(), record)) {
                set.add(record);
                return;
            }
        }
        List<ResourceRecord> set = new ArrayList<>(2);
        set.add(record);
        sets.add(set);
    }

    private static boolean isOneSet(ResourceRecord one, ResourceRecord other) {
        return one.type() == other.type() && one.owner().equals(other.owner());
    }

    /**
 * Returns true if {@code records} has an RRSIG that covers {@code first}, or {@code first} is itself an RRSIG.
 */
    static boolean isSigned(List<ResourceRecord> records, ResourceRecord first) {
        if (first.type() == RecordType.RRSIG) {
            return true;
        }
        for (ResourceRecord record : records) {
            if (record.type() == RecordType.RRSIG
                    && record.owner().equals(first.owner())
                    && ByteBuffer.wrap(record.dataCopy()).getShort(0) == (short) first.type()) {
                return true;
            }
        }
        return false;
    }
}
