package dev.portolan.discovery.client;

import java.net.InetAddress;
import java.util.Optional;

/** An IPv4 or IPv6 network in CIDR notation. Host bits are allowed and ignored. */
public final class Cidr {
    private final byte[] address;
    private final int prefixLength;

    private Cidr(byte[] address, int prefixLength) {
        this.address = address;
        this.prefixLength = prefixLength;
    }

    byte[] addressCopy() {
        return address.clone();
    }

    /** Returns the prefix length in bits. */
    public int prefixLength() {
        return prefixLength;
    }

    /**
     * @throws IllegalArgumentException when {@code text} is not {@code ADDRESS[/LENGTH]}
     */
    public static Cidr parse(String text) {
        int slash = text.indexOf('/');
        byte[] bytes =
                parseAddress(slash < 0 ? text : text.substring(0, slash))
                        .orElseThrow(() -> invalidCidr(text));
        int prefixLength =
                slash < 0 ? bytes.length * 8 : parsePrefixLength(text, text.substring(slash + 1));
        if (prefixLength < 0 || prefixLength > bytes.length * 8) {
            throw invalidCidr(text);
        }
        return new Cidr(bytes, prefixLength);
    }

    /** Parses an IP literal into 4 or 16 bytes. Returns empty for any other text. */
    public static Optional<byte[]> parseAddress(String address) {
        try {
            return Optional.of(InetAddress.ofLiteral(address).getAddress());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static int parsePrefixLength(String text, String digits) {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException e) {
            throw invalidCidr(text);
        }
    }

    /** Returns true if this network contains the 4- or 16-byte address. */
    public boolean contains(byte[] candidate) {
        if (candidate.length != address.length) {
            return false;
        }
        int wholeBytes = prefixLength / 8;
        for (int i = 0; i < wholeBytes; i++) {
            if (candidate[i] != address[i]) {
                return false;
            }
        }
        int remainingBits = prefixLength % 8;
        return remainingBits == 0
                || ((candidate[wholeBytes] ^ address[wholeBytes])
                                & (0xff00 >> remainingBits)
                                & 0xff)
                        == 0;
    }

    private static IllegalArgumentException invalidCidr(String text) {
        return new IllegalArgumentException("\"" + text + "\" is not a network such as 10.0.0.0/8");
    }
}
