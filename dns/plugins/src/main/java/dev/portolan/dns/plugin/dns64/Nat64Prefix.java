package dev.portolan.dns.plugin.dns64;

import dev.portolan.dns.plugin.IpLiteral;

import java.util.Arrays;

/** An IPv6 prefix in which NAT64 embeds IPv4 addresses (RFC 6052 §2.2). Immutable. */
final class Nat64Prefix {
    /** The Well-Known Prefix of RFC 6052. */
    static final Nat64Prefix WELL_KNOWN = parse("64:ff9b::/96");

    /** The index of the "u" octet (bits 64 to 71), which must be zero. */
    private static final int RESERVED_OCTET = 8;

    private final byte[] network;

    private Nat64Prefix(byte[] network) {
        this.network = network;
    }

    /**
     * Parses a prefix in CIDR notation.
     *
     * @throws IllegalArgumentException unless it is an IPv6 prefix whose length is a multiple of 8
     *     from 32 to 96
     */
    static Nat64Prefix parse(String text) {
        String[] parts = text.split("/", -1);
        byte[] address = IpLiteral.parse(parts[0]).orElse(new byte[0]);
        if (parts.length != 2 || address.length != 16 || !parts[1].matches("[0-9]{2}")) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" is not an IPv6 prefix of 32 to 96 bits");
        }
        int bits = Integer.parseInt(parts[1]);
        if (bits % 8 != 0 || bits < 32 || bits > 96) {
            throw new IllegalArgumentException(
                    "invalid prefix length \"" + text + "\": use 32, 40, 48, 56, 64 or 96");
        }
        return new Nat64Prefix(Arrays.copyOf(address, bits / 8));
    }

    /** Returns the IPv6 address that represents an IPv4 address. */
    byte[] embed(byte[] ipv4) {
        byte[] ipv6 = Arrays.copyOf(network, 16);
        int offset = network.length;
        for (byte octet : ipv4) {
            if (offset == RESERVED_OCTET) {
                offset++;
            }
            ipv6[offset++] = octet;
        }
        return ipv6;
    }
}
