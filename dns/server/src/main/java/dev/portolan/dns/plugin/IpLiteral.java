package dev.portolan.dns.plugin;

import dev.portolan.discovery.client.Cidr;

import io.netty.util.NetUtil;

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
        return Cidr.parseAddress(text);
    }

    /** Formats an address without its IPv6 zone ID. */
    public static String format(InetAddress address) {
        return format(address.getAddress());
    }

    /** Formats an address, compressing the longest run of zeros in IPv6. */
    public static String format(byte[] address) {
        return NetUtil.bytesToIpAddress(address);
    }
}
