package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import java.util.Optional;

/** An IP address in wire format: the RDATA of an A or AAAA record. */
final class AddressRecordData {
    private final byte[] bytes;

    private AddressRecordData(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
     * Wraps an address without copying it.
     *
     * @param bytes 4 or 16 bytes, which the caller must not modify afterwards
     */
    static AddressRecordData of(byte[] bytes) {
        return new AddressRecordData(bytes);
    }

    /** Parses an IP literal, or returns empty if the text is not one. */
    static Optional<AddressRecordData> parse(String text) {
        return Cidr.parseAddress(text).map(AddressRecordData::new);
    }

    /** Returns the length in bytes: 4 or 16. */
    int length() {
        return bytes.length;
    }

    ResourceRecord toRecord(DomainName owner, long ttl) {
        return ResourceRecord.address(owner, ttl, bytes);
    }
}
