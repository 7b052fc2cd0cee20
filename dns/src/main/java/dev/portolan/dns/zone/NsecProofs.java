package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Denial of existence with NSEC records (RFC 4035 §3.1.3).
 */
final class NsecProofs implements Proofs {
    private final NavigableMap<String, RecordSet> chain = new TreeMap<>();

    NsecProofs(Map<DomainName, ZoneNode> nodes) {
        for (ZoneNode node : nodes.values()) {
            RecordSet next = node.set(RecordType.NSEC);
            if (next != null) {
                chain.put(CanonicalOrder.key(node.name()), next);
            }
        }
    }

    @Override
    public List<RecordSet> noName(DomainName name, ZoneNode encloser) {
        return both(covering(name), covering(DomainName.below(encloser.name(), "*")));
    }

    /**
 * An empty non-terminal has no NSEC record, so the covering record is its proof.
 */
    @Override
    public List<RecordSet> noType(ZoneNode node) {
        return covering(node.name());
    }

    @Override
    public List<RecordSet> noTypeAtWildcard(DomainName name, ZoneNode encloser, ZoneNode wildcard) {
        return both(covering(name), covering(wildcard.name()));
    }

    @Override
    public List<RecordSet> wildcard(DomainName name, ZoneNode encloser) {
        return covering(name);
    }

    /**
 * Returns the NSEC record of the name, or else that of its canonical predecessor.
 */
    private List<RecordSet> covering(DomainName name) {
        Map.Entry<String, RecordSet> before = chain.floorEntry(CanonicalOrder.key(name));
        return before == null ? List.of() : List.of(before.getValue());
    }

    private static List<RecordSet> both(List<RecordSet> one, List<RecordSet> other) {
        return one.equals(other) ? one : Stream.concat(one.stream(), other.stream()).toList();
    }
}
