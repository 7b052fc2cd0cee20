package dev.portolan.dns.zone;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An authoritative zone in memory. Immutable; each version is a new object. */
public final class Zone {
    private static final int SOA_FIXED_BYTES = 20;

    private final DomainName origin;
    private final Timers timers;
    private final List<ResourceRecord> records;
    private final Map<DomainName, ZoneNode> nodes;
    private final ZoneNode apex;
    private final RecordSet soa;
    private final RecordSet negativeSoa;
    private final DenialProofs proofs;
    private final boolean hasOnlySoaAndNs;
    private final ZoneHistory history;

    /**
     * The numeric fields of an SOA record, with times in seconds (RFC 1035 §3.3.13).
     *
     * @param serial the zone version, from 0 to 2^32 - 1
     * @param minimum the negative caching TTL
     */
    public record Timers(long serial, long refresh, long retry, long expire, long minimum) {
        public static Timers of(ResourceRecord soa) {
            byte[] data = soa.dataCopy();
            ByteBuffer numbers =
                    ByteBuffer.wrap(data, data.length - SOA_FIXED_BYTES, SOA_FIXED_BYTES);
            return new Timers(
                    Integer.toUnsignedLong(numbers.getInt()),
                    Integer.toUnsignedLong(numbers.getInt()),
                    Integer.toUnsignedLong(numbers.getInt()),
                    Integer.toUnsignedLong(numbers.getInt()),
                    Integer.toUnsignedLong(numbers.getInt()));
        }

        /** Returns true if this serial is greater in serial number arithmetic (RFC 1982). */
        public boolean isNewerThan(long otherSerial) {
            return (int) (serial - otherSerial) > 0;
        }

        /** Returns true if this serial is smaller in serial number arithmetic (RFC 1982). */
        public boolean isOlderThan(long otherSerial) {
            return (int) (otherSerial - serial) > 0;
        }
    }

    Zone(
            DomainName origin,
            List<ResourceRecord> records,
            Map<DomainName, ZoneNode> nodes,
            ZoneNode apex,
            RecordSet soa,
            DenialProofs proofs,
            ZoneHistory history) {
        this.origin = origin;
        this.records = List.copyOf(records);
        this.nodes = nodes;
        this.apex = apex;
        this.soa = soa;
        this.timers = Timers.of(soa.records().getFirst());
        this.negativeSoa = soa.withTtlAtMost(timers.minimum());
        this.proofs = proofs;
        this.hasOnlySoaAndNs =
                nodes.size() == 1
                        && this.records.stream()
                                .allMatch(record ->
                                        record.type() == RecordType.SOA
                                                || record.type() == RecordType.NS);
        this.history = history;
    }

    /**
     * Builds a zone.
     *
     * @param records the records in any order; any outside {@code origin} are ignored, except for
     *     the SOA
     * @throws ZoneException if the SOA is missing or the NSEC3 chain is unusable
     */
    public static Zone of(DomainName origin, List<ResourceRecord> records) throws ZoneException {
        return new ZoneBuilder(origin).build(records);
    }

    /**
     * Returns a copy whose IXFR history continues that of the previous version. The history is
     * empty if the serial did not increase.
     */
    public Zone withHistoryFrom(Zone previous) {
        return with(
                timers.isNewerThan(previous.timers.serial())
                        ? previous.history.append(ZoneChange.between(previous, this), records)
                        : ZoneHistory.NONE);
    }

    private Zone with(ZoneHistory newHistory) {
        return new Zone(origin, records, nodes, apex, soa, proofs, newHistory);
    }

    /**
     * Returns the version that results from applying the changes in order.
     *
     * @throws ZoneException if they are not based on this version
     */
    public Zone with(List<ZoneChange> changes) throws ZoneException {
        Set<ResourceRecord> changed = new HashSet<>(withoutSoa());
        ResourceRecord latestSoa = soa();
        for (ZoneChange change : changes) {
            long serial = Timers.of(change.oldSoa()).serial();
            if (serial != Timers.of(latestSoa).serial()) {
                throw new ZoneException(
                        "cannot apply a change based on version "
                                + serial
                                + " of "
                                + origin
                                + ": the zone has another serial");
            }
            change.applyTo(changed);
            latestSoa = change.newSoa();
        }
        List<ResourceRecord> result = new ArrayList<>(changed.size() + 1);
        result.add(latestSoa);
        result.addAll(changed);
        return of(origin, result).withHistoryFrom(this);
    }

    /**
     * Returns the IXFR records that update a secondary from {@code serial} (RFC 1995 §4), or empty
     * if that version is not in the history.
     */
    public Optional<List<ResourceRecord>> changesSince(long serial) {
        return history.since(serial);
    }

    /**
     * Looks up a name, which must be within the zone.
     *
     * @param dnssec true to include signatures and denial proofs
     */
    public ZoneAnswer lookup(DomainName name, int type, boolean dnssec, AnswerRules rules) {
        if (!name.isWithin(origin)) {
            throw new IllegalArgumentException(name + " is not within " + origin);
        }
        return new ZoneLookup(this, type, dnssec, rules).answer(name);
    }

    public DomainName origin() {
        return origin;
    }

    public Timers timers() {
        return timers;
    }

    public ResourceRecord soa() {
        return soa.records().getFirst();
    }

    /** Returns the number of records. */
    public int size() {
        return records.size();
    }

    /** Returns all records, with the SOA first and last (RFC 5936 §2.2). */
    public List<ResourceRecord> axfrRecords() {
        List<ResourceRecord> result = new ArrayList<>(records.size() + 1);
        result.add(soa());
        result.addAll(withoutSoa());
        result.add(soa());
        return result;
    }

    List<ResourceRecord> withoutSoa() {
        return records.stream().filter(record -> record.type() != RecordType.SOA).toList();
    }

    @Nullable ZoneNode node(DomainName name) {
        return nodes.get(name);
    }

    /** Returns the nearest existing ancestor of a nonexistent name (RFC 4592 §3.3.1). */
    ZoneNode closestEncloser(DomainName missing) {
        for (DomainName name = missing.parent(); !name.equals(origin); name = name.parent()) {
            ZoneNode node = nodes.get(name);
            if (node != null) {
                return node;
            }
        }
        return apex;
    }

    ZoneNode apex() {
        return apex;
    }

    /**
     * Returns the SOA for negative responses, with its TTL capped at the SOA minimum (RFC 2308 §3).
     */
    RecordSet negativeSoa() {
        return negativeSoa;
    }

    /**
     * Returns true if the zone has only its apex SOA and NS records. CoreDNS then returns NXDOMAIN
     * for other types at the apex.
     */
    boolean hasOnlySoaAndNs() {
        return hasOnlySoaAndNs;
    }

    DenialProofs proofs() {
        return proofs;
    }
}
