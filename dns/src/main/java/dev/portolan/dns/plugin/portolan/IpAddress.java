package dev.portolan.dns.plugin.portolan;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;

import java.net.InetAddress;
import java.util.Optional;

/**
 * An IP address in wire format: the RDATA of an A or AAAA record.
 */
final class IpAddress {
    private final byte[] bytes;

    private IpAddress(byte[] bytes) {
        this.bytes = bytes;
    }

    /**
 * Wraps an address without copying it.
 * @param bytes 4 or 16 bytes, which the caller must not modify afterwards
 */
    static IpAddress of(byte[] bytes) {
        return new IpAddress(bytes);
    }

    /**
 * Parses an IP literal, or returns empty if the text is not one.
 */
    static Optional<IpAddress> parse(String text) {
        try {
            return Optional.of(new IpAddress(InetAddress.ofLiteral(text).getAddress()));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
 * Returns the length in bytes: 4 or 16.
 */
    int length() {
        return bytes.length;
    }

    ResourceRecord record(DomainName owner, long ttl) {
        return ResourceRecord.address(owner, ttl, bytes);
    }
}
