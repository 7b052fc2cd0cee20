package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Groups records into RRsets, the unit that DNSSEC signs. */
final class RrsetGrouping {
    private RrsetGrouping() {}

    /** The identity of an RRset. */
    record Key(DomainName owner, int type) {}

    /** Groups records by owner and type, in order of first appearance. */
    static Map<Key, List<ResourceRecord>> group(List<ResourceRecord> records) {
        return records.stream()
                .collect(
                        Collectors.groupingBy(
                                record -> new Key(record.owner(), record.type()),
                                LinkedHashMap::new,
                                Collectors.toList()));
    }

    /** Returns true if an RRset consists of signatures, or is covered by one. */
    static boolean isSigned(Map<Key, List<ResourceRecord>> rrsets, Key key) {
        return key.type() == RecordType.RRSIG
                || rrsets.getOrDefault(new Key(key.owner(), RecordType.RRSIG), List.of()).stream()
                        .anyMatch(signature ->
                                ByteBuffer.wrap(signature.dataCopy()).getShort(0)
                                        == (short) key.type());
    }
}
