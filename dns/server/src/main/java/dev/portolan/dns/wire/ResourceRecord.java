package dev.portolan.dns.wire;

import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;

/** A DNS resource record, with its RDATA in uncompressed wire format. Immutable. */
public final class ResourceRecord implements Comparable<ResourceRecord> {
    private static final Comparator<ResourceRecord> ORDER =
            Comparator.comparing(ResourceRecord::owner)
                    .thenComparingInt(record -> record.type)
                    .thenComparingInt(record -> record.recordClass)
                    .thenComparingLong(record -> record.ttl)
                    .thenComparing(record -> record.data, Arrays::compare);

    /** The heap overhead of a record, its owner name and their three arrays. */
    private static final int OBJECT_BYTES = 112;

    private final DomainName owner;
    private final int type;
    private final int recordClass;
    private final long ttl;
    private final byte[] data;

    private ResourceRecord(DomainName owner, int type, int recordClass, long ttl, byte[] data) {
        this.owner = owner;
        this.type = type;
        this.recordClass = recordClass;
        this.ttl = ttl;
        this.data = data;
    }

    /** Creates an A or AAAA record, depending on the length of the address. */
    public static ResourceRecord address(DomainName owner, long ttl, byte[] address) {
        int type = address.length == 4 ? RecordType.A : RecordType.AAAA;
        return new ResourceRecord(owner, type, RecordType.CLASS_IN, ttl, address.clone());
    }

    /** Creates a record whose RDATA is one name: NS, CNAME or PTR. */
    public static ResourceRecord name(DomainName owner, int type, long ttl, DomainName target) {
        return new ResourceRecord(owner, type, RecordType.CLASS_IN, ttl, target.toWire());
    }

    /** Creates an SRV record (RFC 2782). */
    public static ResourceRecord srv(
            DomainName owner, long ttl, int priority, int weight, int port, DomainName target) {
        byte[] data =
                ByteBuffer.allocate(6 + target.length())
                        .putShort((short) priority)
                        .putShort((short) weight)
                        .putShort((short) port)
                        .put(target.wire())
                        .array();
        return new ResourceRecord(owner, RecordType.SRV, RecordType.CLASS_IN, ttl, data);
    }

    /** Creates a TXT record with one string of at most 255 bytes. */
    public static ResourceRecord txt(DomainName owner, long ttl, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 255) {
            throw new IllegalArgumentException("TXT string is longer than 255 bytes: " + text);
        }
        byte[] data =
                ByteBuffer.allocate(1 + bytes.length).put((byte) bytes.length).put(bytes).array();
        return new ResourceRecord(owner, RecordType.TXT, RecordType.CLASS_IN, ttl, data);
    }

    /**
     * Creates an SOA record with CoreDNS's refresh, retry and expire values.
     *
     * @param serial the serial, taken modulo 2^32
     * @param minimum the negative caching TTL in seconds
     */
    public static ResourceRecord soa(
            DomainName owner,
            long ttl,
            DomainName primary,
            DomainName mailbox,
            long serial,
            long minimum) {
        byte[] data =
                ByteBuffer.allocate(primary.length() + mailbox.length() + 20)
                        .put(primary.wire())
                        .put(mailbox.wire())
                        .putInt((int) serial)
                        .putInt(7200)
                        .putInt(1800)
                        .putInt(86400)
                        .putInt((int) minimum)
                        .array();
        return new ResourceRecord(owner, RecordType.SOA, RecordType.CLASS_IN, ttl, data);
    }

    /** Converts a dnsjava record. */
    public static ResourceRecord of(Record record) {
        int nameLength = record.getName().length();
        byte[] wire = record.toWire(Section.ANSWER);
        byte[] data = Arrays.copyOfRange(wire, nameLength + 10, wire.length);
        return new ResourceRecord(
                DomainName.ofWire(Arrays.copyOf(wire, nameLength)),
                record.getType(),
                record.getDClass(),
                record.getTTL(),
                data);
    }

    public ResourceRecord withTtl(long newTtl) {
        return newTtl == ttl ? this : new ResourceRecord(owner, type, recordClass, newTtl, data);
    }

    public ResourceRecord withOwner(DomainName newOwner) {
        return new ResourceRecord(newOwner, type, recordClass, ttl, data);
    }

    public DomainName owner() {
        return owner;
    }

    public int type() {
        return type;
    }

    public long ttl() {
        return ttl;
    }

    int recordClass() {
        return recordClass;
    }

    byte[] data() {
        return data;
    }

    /**
     * Returns the name in the RDATA, such as a CNAME, SRV or MX target, or the primary server of an
     * SOA. Returns empty for types without one.
     */
    public Optional<DomainName> target() {
        int from = targetOffset();
        return from < 0
                ? Optional.empty()
                : Optional.of(DomainName.ofWire(Arrays.copyOfRange(data, from, endOfName(from))));
    }

    /** Returns a copy with another target, or this record if its type has no target. */
    public ResourceRecord withTarget(DomainName target) {
        int from = targetOffset();
        if (from < 0) {
            return this;
        }
        int end = endOfName(from);
        byte[] newData =
                ByteBuffer.allocate(data.length - (end - from) + target.length())
                        .put(data, 0, from)
                        .put(target.wire())
                        .put(data, end, data.length - end)
                        .array();
        return new ResourceRecord(owner, type, recordClass, ttl, newData);
    }

    private int targetOffset() {
        return switch (type) {
            case RecordType.NS,
                    RecordType.CNAME,
                    RecordType.PTR,
                    RecordType.DNAME,
                    RecordType.SOA ->
                    0;
            case RecordType.MX, RecordType.SVCB, RecordType.HTTPS -> 2;
            case RecordType.SRV -> 6;
            case RecordType.NAPTR -> {
                int position = 4;
                for (int string = 0; string < 3; string++) {
                    position += 1 + (data[position] & 0xff);
                }
                yield position;
            }
            default -> -1;
        };
    }

    private int endOfName(int from) {
        int position = from;
        while (data[position] != 0) {
            position += 1 + (data[position] & 0xff);
        }
        return position + 1;
    }

    /** Returns a copy of the RDATA, which for A and AAAA is the address. */
    public byte[] dataCopy() {
        return data.clone();
    }

    /** Returns the RDATA length in bytes. */
    public int dataLength() {
        return data.length;
    }

    /** Estimates the heap that this record and its owner name take, in bytes. */
    public int retainedBytes() {
        return OBJECT_BYTES + 2 * owner.length() + data.length;
    }

    /** Converts to a dnsjava record. Not for hot paths. */
    public Record toRecord() {
        return Record.newRecord(owner.toName(), type, recordClass, ttl, data);
    }

    /** Compares all fields, including the TTL. Ignores the case of the owner name. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ResourceRecord record
                && type == record.type
                && recordClass == record.recordClass
                && ttl == record.ttl
                && owner.equals(record.owner)
                && Arrays.equals(data, record.data);
    }

    /** Gives an arbitrary order, so that hash maps cope with equal hash codes. */
    @Override
    public int compareTo(ResourceRecord other) {
        return ORDER.compare(this, other);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * owner.hashCode() + type) + Arrays.hashCode(data);
    }

    /** Returns the record in zone file syntax. */
    @Override
    public String toString() {
        try {
            return toRecord().toString();
        } catch (IllegalStateException e) {
            return owner + " " + ttl + " " + RecordType.name(type) + " (unreadable)";
        }
    }
}
