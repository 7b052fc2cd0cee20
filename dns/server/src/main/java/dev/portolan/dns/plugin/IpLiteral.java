package dev.portolan.dns.plugin;

import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A parser and formatter for IP addresses in Go's syntax, which Corefiles use. IPv4 needs four
 * octets without leading zeros; IPv6 is formatted according to RFC 5952.
 */
public final class IpLiteral {
    private static final Pattern DOTTED_QUAD =
            Pattern.compile("(0|[1-9][0-9]{0,2})(\\.(0|[1-9][0-9]{0,2})){3}");

    private IpLiteral() {}

    /**
     * Returns the 4 or 16 address bytes, or empty if {@code text} is invalid or has an IPv6 zone
     * ID.
     */
    public static Optional<byte[]> parse(String text) {
        if (text.contains("%") || !(text.contains(":") || DOTTED_QUAD.matcher(text).matches())) {
            return Optional.empty();
        }
        try {
            return Optional.of(InetAddress.ofLiteral(text).getAddress());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Formats an address without its IPv6 zone ID. */
    public static String format(InetAddress address) {
        return format(address.getAddress());
    }

    /** Formats an address, compressing the longest run of zeros in IPv6. */
    public static String format(byte[] address) {
        if (address.length == 4) {
            return (address[0] & 0xff)
                    + "."
                    + (address[1] & 0xff)
                    + "."
                    + (address[2] & 0xff)
                    + "."
                    + (address[3] & 0xff);
        }
        int runStart = -1;
        int runLength = 1;
        for (int i = 0; i < 8; i++) {
            int end = i;
            while (end < 8 && group(address, end) == 0) {
                end++;
            }
            if (end - i > runLength) {
                runStart = i;
                runLength = end - i;
            }
        }
        var text = new StringBuilder(39);
        for (int i = 0; i < 8; i++) {
            if (i == runStart) {
                text.append("::");
                i += runLength - 1;
            } else {
                boolean first = text.isEmpty() || text.charAt(text.length() - 1) == ':';
                text.append(first ? "" : ":").append(Integer.toHexString(group(address, i)));
            }
        }
        return text.toString();
    }

    private static int group(byte[] address, int index) {
        return (address[2 * index] & 0xff) << 8 | (address[2 * index + 1] & 0xff);
    }
}
