package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordWriter;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A compact, lossless encoding of address strings. A canonical IPv4 address takes five bytes; IPv6 addresses and hostnames are stored as text.
 */
final class PackedAddress {
    /**
 * Marks a binary IPv4 address. Any other tag is the text's length plus one.
 */
    private static final int IPV4 = 0;

    private static final int LONGEST = 15;

    private PackedAddress() {}

    static void write(String address, RecordWriter to) {
        int bits = bitsOf(address);
        if (bits == 0) {
            byte[] text = address.getBytes(StandardCharsets.UTF_8);
            to.putNumber(text.length + 1);
            to.putBytes(text, 0, text.length);
            return;
        }
        to.putByte(IPV4);
        to.putByte(bits >>> 24);
        to.putByte(bits >>> 16);
        to.putByte(bits >>> 8);
        to.putByte(bits);
    }

    static String read(RecordReader from) {
        int kind = from.readCount();
        if (kind != IPV4) {
            return new String(from.readBytes(kind - 1), StandardCharsets.UTF_8);
        }
        byte[] text = new byte[LONGEST];
        int at = 0;
        for (int i = 0; i < 4; i++) {
            int number = from.readByte() & 0xff;
            if (number >= 100) {
                text[at++] = (byte) ('0' + number / 100);
            }
            if (number >= 10) {
                text[at++] = (byte) ('0' + number / 10 % 10);
            }
            text[at++] = (byte) ('0' + number % 10);
            if (i < 3) {
                text[at++] = '.';
            }
        }
        return new String(text, 0, at, StandardCharsets.ISO_8859_1);
    }

    static void skip(RecordReader from) {
        int kind = from.readCount();
        from.skip(kind == IPV4 ? 4 : kind - 1);
    }

    /**
 * Reads one entry and appends it to the list as 4 or 16 bytes. Skips hostnames.
 */
    static void readBytes(RecordReader from, List<byte[]> to) {
        int kind = from.readCount();
        if (kind == IPV4) {
            to.add(from.readBytes(4));
        } else {
            Cidr.bytesOf(new String(from.readBytes(kind - 1), StandardCharsets.UTF_8))
                    .ifPresent(to::add);
        }
    }

    /**
 * Parses an IPv4 address without leading zeros. Returns 0 for any other text, and for 0.0.0.0.
 */
    private static int bitsOf(String text) {
        int bits = 0;
        int number = -1;
        int dots = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.' && number >= 0 && dots < 3) {
                bits = (bits << 8) | number;
                number = -1;
                dots++;
            } else if (c >= '0' && c <= '9' && number != 0) {
                number = Math.max(number, 0) * 10 + c - '0';
                if (number > 255) {
                    return 0;
                }
            } else {
                return 0;
            }
        }
        return dots == 3 && number >= 0 ? (bits << 8) | number : 0;
    }
}
