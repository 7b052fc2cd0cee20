package dev.portolan.dns.wire;

import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * An absolute domain name in wire format (RFC 1035 §3.1). Preserves letter case, but comparisons
 * ignore ASCII case (RFC 4343). Immutable.
 */
public final class DomainName implements Comparable<DomainName> {
    public static final DomainName ROOT = new DomainName(new byte[] {0});

    /** The maximum wire length of a name, in bytes. */
    public static final int MAX_LENGTH = 255;

    private static final int MAX_LABEL_LENGTH = 63;

    private static final DomainName ARPA = parse("arpa.");

    private final byte[] wire;
    private final byte[] lower;
    private final int hash;

    private DomainName(byte[] wire) {
        this.wire = wire;
        this.lower = toLowerCase(wire);
        this.hash = Arrays.hashCode(lower);
    }

    /**
     * Parses presentation format. The trailing dot is optional. Supports the escapes {@code \.},
     * <code>\\</code> and {@code \DDD}.
     *
     * @throws IllegalArgumentException if the name or a label is too long, or a label is empty
     */
    public static DomainName parse(String text) {
        if (text.isEmpty() || text.equals(".")) {
            return ROOT;
        }
        byte[] wire = new byte[MAX_LENGTH + 1];
        int start = 0;
        int end = 1;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.') {
                endLabel(text, wire, start, end);
                start = end++;
                continue;
            }
            if (c == '\\' && i + 1 < text.length()) {
                if (i + 3 < text.length() && Character.isDigit(text.charAt(i + 1))) {
                    c = (char) Integer.parseInt(text.substring(i + 1, i + 4));
                    i += 3;
                } else {
                    c = text.charAt(++i);
                }
            }
            for (byte b :
                    c < 0x100
                            ? new byte[] {(byte) c}
                            : String.valueOf(c).getBytes(StandardCharsets.UTF_8)) {
                if (end >= MAX_LENGTH) {
                    throw new IllegalArgumentException(
                            "domain name \"" + text + "\" is longer than 255 bytes");
                }
                wire[end++] = b;
            }
        }
        if (end > start + 1) {
            endLabel(text, wire, start, end);
            start = end++;
        }
        wire[start] = 0;
        return new DomainName(Arrays.copyOf(wire, end));
    }

    /** Like {@link #parse}, but returns empty if the text is not a domain name. */
    public static Optional<DomainName> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static void endLabel(String text, byte[] wire, int start, int end) {
        int length = end - start - 1;
        if (length == 0 || length > MAX_LABEL_LENGTH || end >= MAX_LENGTH) {
            throw new IllegalArgumentException("\"" + text + "\" is not a domain name");
        }
        wire[start] = (byte) length;
    }

    /** Wraps a name in uncompressed wire format, without validating or copying the array. */
    public static DomainName ofWire(byte[] wire) {
        return new DomainName(wire);
    }

    /**
     * Returns {@code parent} with {@code labels} prepended.
     *
     * @throws IllegalArgumentException if a label is invalid or the result is too long
     */
    public static DomainName below(DomainName parent, String... labels) {
        int length = parent.wire.length;
        for (String label : labels) {
            length += 1 + label.length();
        }
        if (length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    String.join(".", labels) + "." + parent + " is longer than 255 bytes");
        }
        byte[] wire = new byte[length];
        int position = 0;
        for (String label : labels) {
            byte[] bytes = label.getBytes(StandardCharsets.ISO_8859_1);
            if (bytes.length == 0 || bytes.length > MAX_LABEL_LENGTH) {
                throw new IllegalArgumentException(
                        "\"" + label + "\" is not a label of a domain name");
            }
            wire[position++] = (byte) bytes.length;
            System.arraycopy(bytes, 0, wire, position, bytes.length);
            position += bytes.length;
        }
        System.arraycopy(parent.wire, 0, wire, position, parent.wire.length);
        return new DomainName(wire);
    }

    /** Returns true if this name is {@code zone} or a subdomain of it. */
    public boolean isWithin(DomainName zone) {
        int suffixStart = wire.length - zone.wire.length;
        if (suffixStart < 0
                || !Arrays.equals(
                        lower, suffixStart, lower.length, zone.lower, 0, zone.lower.length)) {
            return false;
        }
        int position = 0;
        while (position < suffixStart) {
            position += 1 + (wire[position] & 0xff);
        }
        return position == suffixStart;
    }

    /** Returns true if this name is within one of the zones. */
    public boolean isWithinAny(List<DomainName> zones) {
        for (DomainName zone : zones) {
            if (isWithin(zone)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if this name is within {@code arpa.}, which holds the reverse zones. */
    public boolean isReverse() {
        return isWithin(ARPA);
    }

    /** Returns the most specific of the zones that contain this name. */
    public Optional<DomainName> closestZone(List<DomainName> zones) {
        DomainName best = null;
        for (DomainName zone : zones) {
            if ((best == null || zone.length() > best.length()) && isWithin(zone)) {
                best = zone;
            }
        }
        return Optional.ofNullable(best);
    }

    /** Returns true if the leftmost label matches {@code label}, which must be in lower case. */
    public boolean hasFirstLabel(String label) {
        if (lower[0] != label.length()) {
            return false;
        }
        for (int i = 0; i < label.length(); i++) {
            if (lower[i + 1] != label.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the labels before {@code zone}, in lower case and from left to right. This name must
     * be within the zone.
     */
    public List<String> labelsBelow(DomainName zone) {
        int suffixStart = wire.length - zone.wire.length;
        List<String> labels = new ArrayList<>(6);
        for (int position = 0; position < suffixStart; ) {
            int length = lower[position] & 0xff;
            labels.add(new String(lower, position + 1, length, StandardCharsets.ISO_8859_1));
            position += 1 + length;
        }
        return labels;
    }

    /** Returns the suffix that corresponds to {@code zone}, in this name's letter case. */
    public DomainName suffixLike(DomainName zone) {
        return zone.wire.length == wire.length
                ? this
                : new DomainName(
                        Arrays.copyOfRange(wire, wire.length - zone.wire.length, wire.length));
    }

    /**
     * Returns this name with the suffix {@code zone} replaced. This name must be within the zone.
     *
     * @throws IllegalArgumentException if the result is too long
     */
    public DomainName replaceSuffix(DomainName zone, DomainName replacement) {
        int prefixLength = wire.length - zone.wire.length;
        if (prefixLength + replacement.wire.length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    this + " would be longer than 255 bytes with the suffix " + replacement);
        }
        byte[] result = Arrays.copyOf(wire, prefixLength + replacement.wire.length);
        System.arraycopy(replacement.wire, 0, result, prefixLength, replacement.wire.length);
        return new DomainName(result);
    }

    /** Returns this name without its first label. The parent of the root is the root. */
    public DomainName parent() {
        return isRoot()
                ? this
                : new DomainName(Arrays.copyOfRange(wire, 1 + (wire[0] & 0xff), wire.length));
    }

    public boolean isRoot() {
        return wire.length == 1;
    }

    public int labelCount() {
        int count = 0;
        for (int position = 0; wire[position] != 0; position += 1 + (wire[position] & 0xff)) {
            count++;
        }
        return count;
    }

    /** Returns the uncompressed wire length in bytes. */
    public int length() {
        return wire.length;
    }

    byte[] wire() {
        return wire;
    }

    /** Returns a copy of the uncompressed wire format. */
    public byte[] toWire() {
        return wire.clone();
    }

    /** Converts to a dnsjava name. Not for hot paths. */
    public Name toName() {
        try {
            return new Name(toWire());
        } catch (IOException e) {
            throw new IllegalStateException("invalid domain name: " + this, e);
        }
    }

    /** Returns the canonical, lower-case wire format (RFC 4034 §6.2). */
    public byte[] toLowerWire() {
        return lower.clone();
    }

    public boolean equalsCaseSensitive(DomainName other) {
        return Arrays.equals(wire, other.wire);
    }

    /** Returns the presentation format in lower case, for map keys and messages. */
    public String lowerCase() {
        return format(lower);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DomainName name
                && hash == name.hash
                && Arrays.equals(lower, name.lower);
    }

    /** Orders by wire format, not canonically, so that hash maps cope with equal hash codes. */
    @Override
    public int compareTo(DomainName other) {
        return Arrays.compare(lower, other.lower);
    }

    @Override
    public int hashCode() {
        return hash;
    }

    /** Returns the presentation format with a trailing dot, in the original case. */
    @Override
    public String toString() {
        return format(wire);
    }

    private static String format(byte[] wire) {
        if (wire.length == 1) {
            return ".";
        }
        var text = new StringBuilder(wire.length);
        for (int position = 0; wire[position] != 0; ) {
            int length = wire[position++] & 0xff;
            for (int end = position + length; position < end; position++) {
                appendByte(text, wire[position] & 0xff);
            }
            text.append('.');
        }
        return text.toString();
    }

    private static void appendByte(StringBuilder text, int b) {
        if (b == '.' || b == '\\' || b == '"' || b == ';' || b == '(' || b == ')' || b == '@'
                || b == '$') {
            text.append('\\').append((char) b);
        } else if (b > ' ' && b < 0x7f) {
            text.append((char) b);
        } else {
            text.append('\\')
                    .append((char) ('0' + b / 100))
                    .append((char) ('0' + b / 10 % 10))
                    .append((char) ('0' + b % 10));
        }
    }

    /**
     * Converts all bytes alike. Length bytes are below 64, so they are never mistaken for letters.
     * Returns the same array if it has no capital letter, which saves most names a copy.
     */
    private static byte[] toLowerCase(byte[] wire) {
        int first = 0;
        while (first < wire.length && !isCapital(wire[first])) {
            first++;
        }
        if (first == wire.length) {
            return wire;
        }
        byte[] lower = wire.clone();
        for (int i = first; i < lower.length; i++) {
            if (isCapital(lower[i])) {
                lower[i] = (byte) (lower[i] + ('a' - 'A'));
            }
        }
        return lower;
    }

    private static boolean isCapital(byte octet) {
        return octet >= 'A' && octet <= 'Z';
    }
}
