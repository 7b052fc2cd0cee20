package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Groups records into RRsets, the unit that DNSSEC signs. */
final class RrsetGrouping {
    private RrsetGrouping() {}

    /** Groups records by owner and type, in order of first appearance. */
    static List<List<ResourceRecord>> group(List<ResourceRecord> records) {
        List<List<ResourceRecord>> rrsets = new ArrayList<>(records.size());
        for (ResourceRecord record : records) {
            add(rrsets, record);
        }
        return rrsets;
    }

    private static void add(List<List<ResourceRecord>> rrsets, ResourceRecord record) {
        for (List<ResourceRecord> rrset : rrsets) {
            if (isSameRrset(rrset.getFirst(), record)) {
                rrset.add(record);
                return;
            }
        }
        List<ResourceRecord> rrset = new ArrayList<>(2);
        rrset.add(record);
        rrsets.add(rrset);
    }

    private static boolean isSameRrset(ResourceRecord first, ResourceRecord second) {
        return first.type() == second.type() && first.owner().equals(second.owner());
    }

    /**
     * Returns true if {@code records} has an RRSIG that covers {@code first}, or {@code first} is
     * itself an RRSIG.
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
