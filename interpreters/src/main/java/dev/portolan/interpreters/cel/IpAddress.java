package dev.portolan.interpreters.cel;

import com.google.common.base.Splitter;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * An IPv4 or IPv6 address, in the strict syntax of Kubernetes: without leading zeros in IPv4, a
 * zone, or an IPv4-mapped form.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5952">RFC 5952</a>
 */
record IpAddress(BigInteger value, int bits) implements OpaqueValue {
    static final int IPV4_BITS = 32;
    private static final int GROUPS = 8;
    private static final int GROUP_BITS = 16;
    private static final int MAX_CHARACTERS = 45;
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
    private static final Pattern GROUP = Pattern.compile("\\p{XDigit}{1,4}");
    private static final BigInteger MAPPED_PREFIX = BigInteger.valueOf(0xffff);

    /**
     * Parses an address.
     *
     * @throws CelException if the text is not one
     */
    static IpAddress parse(String text) {
        if (IPV4.matcher(text).matches()) {
            return new IpAddress(
                    number(Splitter.on('.').splitToList(text), 10, Byte.SIZE), IPV4_BITS);
        }
        List<String> groups = text.length() > MAX_CHARACTERS ? List.of() : groups(text);
        if (groups.size() != GROUPS || !groups.stream().allMatch(GROUP.asMatchPredicate())) {
            throw new CelException(
                    "IP Address \"" + text + "\" parse error during conversion from string");
        }
        BigInteger value = number(groups, 16, GROUP_BITS);
        if (value.shiftRight(IPV4_BITS).equals(MAPPED_PREFIX)) {
            throw new CelException("IPv4-mapped IPv6 address \"" + text + "\" is not allowed");
        }
        return new IpAddress(value, GROUPS * GROUP_BITS);
    }

    /** Splits an IPv6 address, with {@code ::} and a trailing IPv4 address written out. */
    private static List<String> groups(String text) {
        int last = text.lastIndexOf(':') + 1;
        if (IPV4.matcher(text.substring(last)).matches()) {
            int ipv4 = parse(text.substring(last)).value().intValue();
            return groups(
                    text.substring(0, last)
                            + "%x:%x".formatted(ipv4 >>> GROUP_BITS, ipv4 & 0xffff));
        }
        int gap = text.indexOf("::");
        if (gap < 0) {
            return split(text);
        }
        List<String> groups = new ArrayList<>(split(text.substring(0, gap)));
        List<String> tail = split(text.substring(gap + 2));
        groups.addAll(Collections.nCopies(Math.max(1, GROUPS - groups.size() - tail.size()), "0"));
        groups.addAll(tail);
        return groups;
    }

    private static List<String> split(String text) {
        return text.isEmpty() ? List.of() : Splitter.on(':').splitToList(text);
    }

    private static BigInteger number(List<String> parts, int radix, int bitsEach) {
        return parts.stream()
                .map(part -> new BigInteger(part, radix))
                .reduce(BigInteger.ZERO, (high, low) -> high.shiftLeft(bitsEach).or(low));
    }

    @Override
    public String typeName() {
        return "IP";
    }

    /** Returns the canonical form, in which {@code ::} replaces the first longest run of zeros. */
    @Override
    public String toString() {
        if (bits == IPV4_BITS) {
            return String.join(".", parts(10, Byte.SIZE));
        }
        List<String> groups = parts(16, GROUP_BITS);
        for (int run = GROUPS; run > 1; run--) {
            int start = Collections.indexOfSubList(groups, Collections.nCopies(run, "0"));
            if (start >= 0) {
                return String.join(":", groups.subList(0, start))
                        + "::"
                        + String.join(":", groups.subList(start + run, GROUPS));
            }
        }
        return String.join(":", groups);
    }

    private List<String> parts(int radix, int bitsEach) {
        return IntStream.rangeClosed(1, bits / bitsEach)
                .mapToObj(i ->
                        Integer.toString(
                                value.shiftRight(bits - i * bitsEach).intValue()
                                        & ((1 << bitsEach) - 1),
                                radix))
                .toList();
    }
}
