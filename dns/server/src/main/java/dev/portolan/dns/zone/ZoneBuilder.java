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

/** A single-use builder that groups records into RRsets and links the nodes of a {@link Zone}. */
final class ZoneBuilder {
    private final DomainName origin;
    private final Map<DomainName, Map<Integer, RecordSetBuilder>> setsByName = new HashMap<>();
    private final Map<DomainName, RecordSetBuilder> nsec3ByOwner = new HashMap<>();
    private final List<ResourceRecord> zoneRecords = new ArrayList<>();
    private Optional<ResourceRecord> soa = Optional.empty();

    ZoneBuilder(DomainName origin) {
        this.origin = origin;
    }

    /** The records and signatures collected for one {@link RecordSet}. */
    private static final class RecordSetBuilder {
        private final List<ResourceRecord> records = new ArrayList<>(2);
        private final List<ResourceRecord> signatures = new ArrayList<>(0);

        RecordSet build(int type) {
            Set<DomainName> targets = new LinkedHashSet<>();
            records.forEach(record -> record.target().ifPresent(targets::add));
            return new RecordSet(type, records, signatures, List.copyOf(targets));
        }
    }

    Zone build(List<ResourceRecord> records) throws ZoneException {
        setsByName.put(origin, new HashMap<>());
        for (ResourceRecord record : records) {
            add(record);
        }
        if (soa.isEmpty()) {
            throw new ZoneException("no SOA record for " + origin);
        }
        Map<DomainName, ZoneNode> nodes = new HashMap<>(setsByName.size() * 2);
        setsByName.forEach((name, sets) -> nodes.put(name, buildNode(name, sets)));
        link(nodes);
        ZoneNode apex = nodes.get(origin);
        RecordSet soaSet = apex == null ? null : apex.recordSet(RecordType.SOA);
        if (apex == null || soaSet == null) {
            throw new ZoneException("no SOA record for " + origin);
        }
        DenialProofs proofs = buildProofs(nodes, apex);
        return new Zone(origin, zoneRecords, nodes, apex, soaSet, proofs, ZoneHistory.NONE);
    }

    private void add(ResourceRecord record) {
        int type = record.type();
        if (type == RecordType.SOA) {
            if (soa.isEmpty()) {
                soa = Optional.of(record);
                zoneRecords.add(record);
                // Like CoreDNS 1.14.7, accept the first SOA even if its owner is not the origin.
                builderFor(origin, type).records.add(record);
            }
            return;
        }
        if (!record.owner().isWithin(origin)) {
            return;
        }
        zoneRecords.add(record);
        if (type == RecordType.RRSIG) {
            byte[] data = record.dataCopy();
            int coveredType = (data[0] & 0xff) << 8 | (data[1] & 0xff);
            RecordSetBuilder set =
                    coveredType == RecordType.NSEC3
                            ? nsec3BuilderFor(record.owner())
                            : builderFor(record.owner(), coveredType);
            set.signatures.add(record);
        } else if (type == RecordType.NSEC3) {
            nsec3BuilderFor(record.owner()).records.add(record);
        } else {
            builderFor(record.owner(), type).records.add(record);
        }
    }

    /**
     * Returns the builder for an NSEC3 owner. These names are stored separately because they cannot
     * be queried (RFC 5155 §7.2.8).
     */
    private RecordSetBuilder nsec3BuilderFor(DomainName owner) {
        return nsec3ByOwner.computeIfAbsent(owner, missing -> new RecordSetBuilder());
    }

    /** Returns the builder for an RRset, and adds missing ancestors as empty non-terminals. */
    private RecordSetBuilder builderFor(DomainName name, int type) {
        for (DomainName parent = name;
                !parent.equals(origin) && !setsByName.containsKey(parent);
                parent = parent.parent()) {
            setsByName.put(parent, new HashMap<>());
        }
        return setsByName
                .computeIfAbsent(name, missing -> new HashMap<>())
                .computeIfAbsent(type, missing -> new RecordSetBuilder());
    }

    /** Builds a node, omitting signatures that cover no records. */
    private static ZoneNode buildNode(DomainName name, Map<Integer, RecordSetBuilder> sets) {
        return new ZoneNode(
                name,
                sets.entrySet().stream()
                        .filter(entry -> !entry.getValue().records.isEmpty())
                        .map(entry -> entry.getValue().build(entry.getKey()))
                        .toList());
    }

    /** Links parents before children, so that each node can inherit its zone cut. */
    private void link(Map<DomainName, ZoneNode> nodes) {
        List<ZoneNode> topDown = new ArrayList<>(nodes.values());
        topDown.sort(Comparator.comparingInt(node -> node.name().labelCount()));
        for (ZoneNode node : topDown) {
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

    private DenialProofs buildProofs(Map<DomainName, ZoneNode> nodes, ZoneNode apex)
            throws ZoneException {
        List<RecordSet> nsec3Sets =
                nsec3ByOwner.values().stream()
                        .filter(set -> !set.records.isEmpty())
                        .map(set -> set.build(RecordType.NSEC3))
                        .toList();
        if (nsec3Sets.isEmpty()) {
            return new NsecProofs(nodes);
        }
        RecordSet parameters = apex.recordSet(RecordType.NSEC3PARAM);
        return Nsec3Proofs.of(nsec3Sets, parameters == null ? List.of() : parameters.records());
    }
}
