package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Denial of existence with NSEC records (RFC 4035 §3.1.3). */
final class NsecProofs implements DenialProofs {
    private final NavigableMap<String, RecordSet> chain = new TreeMap<>();

    NsecProofs(Map<DomainName, ZoneNode> nodes) {
        for (ZoneNode node : nodes.values()) {
            RecordSet nsec = node.recordSet(RecordType.NSEC);
            if (nsec != null) {
                chain.put(CanonicalOrder.sortKey(node.name()), nsec);
            }
        }
    }

    @Override
    public List<RecordSet> nameError(DomainName name, ZoneNode encloser) {
        return union(covering(name), covering(DomainName.below(encloser.name(), "*")));
    }

    /** An empty non-terminal has no NSEC record, so the covering record is its proof. */
    @Override
    public List<RecordSet> noData(ZoneNode node) {
        return covering(node.name());
    }

    @Override
    public List<RecordSet> wildcardNoData(DomainName name, ZoneNode encloser, ZoneNode wildcard) {
        return union(covering(name), covering(wildcard.name()));
    }

    @Override
    public List<RecordSet> wildcardAnswer(DomainName name, ZoneNode encloser) {
        return covering(name);
    }

    /** Returns the NSEC record of the name, or else that of its canonical predecessor. */
    private List<RecordSet> covering(DomainName name) {
        Map.Entry<String, RecordSet> predecessor = chain.floorEntry(CanonicalOrder.sortKey(name));
        return predecessor == null ? List.of() : List.of(predecessor.getValue());
    }

    private static List<RecordSet> union(List<RecordSet> first, List<RecordSet> second) {
        return first.equals(second)
                ? first
                : Stream.concat(first.stream(), second.stream()).toList();
    }
}
