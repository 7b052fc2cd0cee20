package dev.portolan.interpreters.cel;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Kubernetes' libraries for IP addresses and CIDR ranges. */
final class NetworkFunctions {
    private static final Pattern RANGE = Pattern.compile("([^/]++)/(0|[1-9]\\d{0,2})");
    private static final List<Range> LINK_LOCAL_MULTICAST =
            Stream.concat(
                            Stream.of("224.0.0.0/24"),
                            IntStream.range(0, 16).mapToObj("ff%x2::/16"::formatted))
                    .map(NetworkFunctions::range)
                    .toList();
    private static final List<Range> NOT_GLOBAL_UNICAST =
            Stream.of(
                            "0.0.0.0/32",
                            "127.0.0.0/8",
                            "169.254.0.0/16",
                            "224.0.0.0/4",
                            "255.255.255.255/32",
                            "::/127",
                            "fe80::/10",
                            "ff00::/8")
                    .map(NetworkFunctions::range)
                    .toList();

    private record Range(IpAddress address, int prefixLength) implements OpaqueValue {
        Range masked() {
            int hostBits = address.bits() - prefixLength;
            return new Range(
                    new IpAddress(
                            address.value().shiftRight(hostBits).shiftLeft(hostBits),
                            address.bits()),
                    prefixLength);
        }

        boolean contains(IpAddress other) {
            return other.bits() == address.bits()
                    && new Range(other, prefixLength).masked().equals(masked());
        }

        boolean contains(Range other) {
            return other.prefixLength >= prefixLength && contains(other.address);
        }

        @Override
        public String typeName() {
            return "CIDR";
        }

        @Override
        public String toString() {
            return address + "/" + prefixLength;
        }
    }

    private NetworkFunctions() {}

    static void addTo(CelLibrary library) {
        library.addParser("ip(string): IP", a -> address(a.get(0)));
        library.addSyntaxTest("isIP(string): bool", a -> address(a.get(0)));
        library.addParser(
                "ip::isCanonical(string): bool",
                a -> address(a.get(0)).toString().equals(a.text(0)));
        library.add("string(IP): string", a -> a.get(0).toString());
        library.add(
                "IP.family(): int", a -> address(a.get(0)).bits() == IpAddress.IPV4_BITS ? 4L : 6L);
        library.addParser("IP.isUnspecified(): bool", within("0.0.0.0/32", "::/128"));
        library.addParser("IP.isLoopback(): bool", within("127.0.0.0/8", "::1/128"));
        library.addParser("IP.isLinkLocalUnicast(): bool", within("169.254.0.0/16", "fe80::/10"));
        library.addParser(
                "IP.isLinkLocalMulticast(): bool", a -> isIn(LINK_LOCAL_MULTICAST, a.get(0)));
        library.addParser("IP.isGlobalUnicast(): bool", a -> !isIn(NOT_GLOBAL_UNICAST, a.get(0)));
        library.addParser("cidr(string): CIDR", a -> range(a.get(0)));
        library.addSyntaxTest("isCIDR(string): bool", a -> range(a.get(0)));
        library.add("string(CIDR): string", a -> a.get(0).toString());
        library.addParser(
                "CIDR.containsIP(IP): bool", a -> range(a.get(0)).contains(address(a.get(1))));
        library.addParser(
                "CIDR.containsIP(string): bool", a -> range(a.get(0)).contains(address(a.get(1))));
        library.addParser(
                "CIDR.containsCIDR(CIDR): bool", a -> range(a.get(0)).contains(range(a.get(1))));
        library.addParser(
                "CIDR.containsCIDR(string): bool", a -> range(a.get(0)).contains(range(a.get(1))));
        library.add("CIDR.ip(): IP", a -> range(a.get(0)).address());
        library.add("CIDR.masked(): CIDR", a -> range(a.get(0)).masked());
        library.add("CIDR.prefixLength(): int", a -> (long) range(a.get(0)).prefixLength());
    }

    private static CelOverload.Body within(String ipv4, String ipv6) {
        List<Range> ranges = List.of(range(ipv4), range(ipv6));
        return a -> isIn(ranges, a.get(0));
    }

    private static boolean isIn(List<Range> ranges, Object ip) {
        return ranges.stream().anyMatch(range -> range.contains(address(ip)));
    }

    private static IpAddress address(Object value) {
        return value instanceof IpAddress address
                ? address
                : IpAddress.parse(StandardFunctions.text(value));
    }

    private static Range range(Object value) {
        if (value instanceof Range range) {
            return range;
        }
        Matcher parts = RANGE.matcher(StandardFunctions.text(value));
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > address(parts.group(1)).bits()) {
            throw new CelException(
                    "network address parse error during conversion from string: " + value);
        }
        return new Range(address(parts.group(1)), Integer.parseInt(parts.group(2)));
    }
}
