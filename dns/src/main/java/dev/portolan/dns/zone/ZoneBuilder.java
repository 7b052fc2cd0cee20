package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A single-use builder that groups records into RRsets and links the nodes of a {@link Zone}.
 */
final class ZoneBuilder {
    private final DomainName origin;
    private final Map<DomainName, Map<Integer, Gathered>> names = new HashMap<>();
    private final Map<DomainName, Gathered> hashed = new HashMap<>();
    private final List<ResourceRecord> kept = new ArrayList<>();
    private Optional<ResourceRecord> soa = Optional.empty();

    ZoneBuilder(DomainName origin) {
        this.origin = origin;
    }

    /**
 * The records and signatures collected for one {@link RecordSet}.
 */
    private static final class Gathered {
        private final List<ResourceRecord> records = new ArrayList<>(2);
        private final List<ResourceRecord> signatures = new ArrayList<>(0);

        RecordSet toSet(int type) {
            Set<DomainName> targets = new LinkedHashSet<>();
            records.forEach(record -> record.target().ifPresent(targets::add));
            return new RecordSet(type, records, signatures, List.copyOf(targets));
        }
    }

    Zone build(List<ResourceRecord> records) throws ZoneException {
        names.put(origin, new HashMap<>());
        for (ResourceRecord record : records) {
            add(record);
        }
        if (soa.isEmpty()) {
            throw new ZoneException("no SOA record for " + origin);
        }
        Map<DomainName, ZoneNode> nodes = new HashMap<>(names.size() * 2);
        names.forEach((name, sets) -> nodes.put(name, node(name, sets)));
        link(nodes);
        ZoneNode apex = nodes.get(origin);
        RecordSet soaSet = apex == null ? null : apex.set(RecordType.SOA);
        if (apex == null || soaSet == null) {
            throw new ZoneException("no SOA record for " + origin);
        }
        return new Zone(origin, kept, nodes, apex, soaSet, proofs(nodes, apex), ZoneHistory.NONE);
    }

    private void add(ResourceRecord record) {
        int type = record.type();
        if (type == RecordType.SOA) {
            if (soa.isEmpty()) {
                soa = Optional.of(record);
                kept.add(record);
                // Like CoreDNS 1.14.7, accept the first SOA even if its owner is not the origin.
                gathered(origin, type).records.add(record);
            }
            return;
        }
        if (!record.owner().isWithin(origin)) {
            return;
        }
        kept.add(record);
        if (type == RecordType.RRSIG) {
            byte[] data = record.dataCopy();
            int covered = (data[0] & 0xff) << 8 | (data[1] & 0xff);
            Gathered set =
                    covered == RecordType.NSEC3
                            ? hashed(record.owner())
                            : gathered(record.owner(), covered);
            set.signatures.add(record);
        } else if (type == RecordType.NSEC3) {
            hashed(record.owner()).records.add(record);
        } else {
            gathered(record.owner(), type).records.add(record);
        }
    }

    /**
 * Returns the builder for an NSEC3 owner. These names are stored separately because they cannot be queried (RFC 5155 §7.2.8).
 */
    private Gathered hashed(DomainName owner) {
        return hashed.computeIfAbsent(owner, missing -> new Gathered());
    }

/**
 * Returns the builder for an RRset, and adds missing ancestors as empty non-terminals.
 */
    private Gathered gathered(DomainName name, int type) {
        for (DomainName parent = name;
                !parent.equals(origin) && !names.containsKey(parent);
                parent = parent.parent()) {
            names.put(parent, new HashMap<>());
        }
        return names.computeIfAbsent(name, missing -> new HashMap<>())
                .computeIfAbsent(type, missing -> new Gathered());
    }

    /**
 * Builds a node, omitting signatures that cover no records.
 */
    private static ZoneNode node(DomainName name, Map<Integer, Gathered> sets) {
        return new ZoneNode(
                name,
                sets.entrySet().stream()
                        .filter(entry -> !entry.getValue().records.isEmpty())
                        .map(entry -> entry.getValue().toSet(entry.getKey()))
                        .toList());
    }

    /**
 * Links parents before children, so that each node can inherit its zone cut.
 */
    private void link(Map<DomainName, ZoneNode> nodes) {
        List<ZoneNode> fromTheTop = new ArrayList<>(nodes.values());
        fromTheTop.sort(Comparator.comparingInt(node -> node.name().labelCount()));
        for (ZoneNode node : fromTheTop) {
            if (node.name().equals(origin)) {
                node.linkAsApex();
                continue;
            }
            ZoneNode parent = nodes.get(node.name().parent());
            if (parent != null) {
                byte[] wire = node.name().toWire();
                node.link(parent, wire[0] == 1 && wire[1] == '*');
            }
        }
    }

    private Proofs proofs(Map<DomainName, ZoneNode> nodes, ZoneNode apex) throws ZoneException {
        List<RecordSet> hashes =
                hashed.values().stream()
                        .filter(set -> !set.records.isEmpty())
                        .map(set -> set.toSet(RecordType.NSEC3))
                        .toList();
        if (hashes.isEmpty()) {
            return new NsecProofs(nodes);
        }
        RecordSet parameters = apex.set(RecordType.NSEC3PARAM);
        return HashedProofs.of(hashes, parameters == null ? List.of() : parameters.records());
    }
}
