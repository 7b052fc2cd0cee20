package dev.portolan.dns.corefile;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.dns.wire.DomainName;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Conversions between IP networks and reverse DNS names (RFC 1035 §3.5, RFC 3596 §2.5). A prefix
 * that does not end on a label boundary covers several zones: {@code 192.168.0.0/23} covers two.
 */
public final class ReverseZones {
    private static final Pattern NETWORK =
            Pattern.compile("([0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*)/([0-9]{1,3})");

    private ReverseZones() {}

    /**
     * Returns the reverse zones of a network, or empty unless {@code text} is {@code ADDRESS/BITS}
     * with a complete address.
     */
    public static Optional<List<DomainName>> of(String text) {
        var matcher = NETWORK.matcher(text);
        if (!matcher.matches()) {
            return Optional.empty();
        }
        String address = matcher.group(1);
        int prefixLength = Integer.parseInt(matcher.group(2));
        boolean isIpv4 = !address.contains(":");
        if (prefixLength > (isIpv4 ? 32 : 128)
                || (isIpv4 && !address.matches("[0-9]+(\\.[0-9]+){3}"))) {
            return Optional.empty();
        }
        return Cidr.parseAddress(address)
                .filter(bytes -> isIpv4 || bytes.length == 16) // excludes IPv4-mapped addresses
                .map(bytes -> split(bytes, prefixLength, isIpv4 ? 8 : 4));
    }

    /** Returns the owner name of an address's PTR records. */
    public static DomainName nameOf(byte[] address) {
        int bitsPerLabel = address.length == 4 ? 8 : 4;
        return zone(
                new BigInteger(1, address), address.length * 8, address.length * 8, bitsPerLabel);
    }

    /**
     * Returns the address that a reverse name encodes, or empty if the name is incomplete or
     * invalid.
     */
    public static Optional<byte[]> addressOf(DomainName name) {
        boolean isIpv4 = name.isWithin(IN_ADDR_ARPA) && name.labelCount() == 6;
        boolean isIpv6 = name.isWithin(IP6_ARPA) && name.labelCount() == 34;
        if (!isIpv4 && !isIpv6) {
            return Optional.empty();
        }
        List<String> labels = name.labelsBelow(isIpv4 ? IN_ADDR_ARPA : IP6_ARPA).reversed();
        byte[] address = new byte[isIpv4 ? 4 : 16];
        for (int i = 0; i < labels.size(); i++) {
            int part = parseLabel(labels.get(i), isIpv4);
            if (part < 0) {
                return Optional.empty();
            }
            if (isIpv4) {
                address[i] = (byte) part;
            } else {
                address[i / 2] = (byte) (address[i / 2] | part << (i % 2 == 0 ? 4 : 0));
            }
        }
        return Optional.of(address);
    }

    private static final DomainName IN_ADDR_ARPA = DomainName.parse("in-addr.arpa.");
    private static final DomainName IP6_ARPA = DomainName.parse("ip6.arpa.");

    private static int parseLabel(String label, boolean isIpv4) {
        if (!isIpv4) {
            return label.length() == 1 ? Character.digit(label.charAt(0), 16) : -1;
        }
        if (label.length() > 3 || !label.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return -1;
        }
        int value = Integer.parseInt(label);
        return value > 255 ? -1 : value;
    }

    private static List<DomainName> split(byte[] address, int prefixLength, int bitsPerLabel) {
        int addressBits = address.length * 8;
        int boundary = (prefixLength + bitsPerLabel - 1) / bitsPerLabel * bitsPerLabel;
        BigInteger first =
                new BigInteger(1, address)
                        .shiftRight(addressBits - prefixLength)
                        .shiftLeft(addressBits - prefixLength);
        List<DomainName> zones = new ArrayList<>();
        for (int i = 0; i < 1 << (boundary - prefixLength); i++) {
            BigInteger network = first.add(BigInteger.valueOf(i).shiftLeft(addressBits - boundary));
            zones.add(zone(network, addressBits, boundary, bitsPerLabel));
        }
        return zones;
    }

    private static DomainName zone(
            BigInteger network, int addressBits, int prefixLength, int bitsPerLabel) {
        List<String> labels = new ArrayList<>();
        for (int end = prefixLength; end > 0; end -= bitsPerLabel) {
            int part = network.shiftRight(addressBits - end).intValue() & (1 << bitsPerLabel) - 1;
            labels.add(Integer.toString(part, bitsPerLabel == 8 ? 10 : 16));
        }
        return DomainName.below(
                bitsPerLabel == 8 ? IN_ADDR_ARPA : IP6_ARPA, labels.toArray(String[]::new));
    }
}
