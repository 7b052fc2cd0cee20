package dev.portolan.discovery.packed;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A compact, lossless encoding of address strings. A canonical IPv4 address takes five bytes; IPv6
 * addresses and hostnames are stored as text.
 */
public final class AddressCodec {
    /** Marks a binary IPv4 address. Any other tag is the text's length plus one. */
    private static final int IPV4_TAG = 0;

    private static final int MAX_IPV4_TEXT_LENGTH = 15;

    private AddressCodec() {}

    static void write(String address, PackedRecordWriter writer) {
        int bits = parseCanonicalIpv4(address);
        if (bits == 0) {
            byte[] text = address.getBytes(StandardCharsets.UTF_8);
            writer.putVarLong(text.length + 1);
            writer.putBytes(text, 0, text.length);
            return;
        }
        writer.putByte(IPV4_TAG);
        writer.putByte(bits >>> 24);
        writer.putByte(bits >>> 16);
        writer.putByte(bits >>> 8);
        writer.putByte(bits);
    }

    static String read(PackedRecordReader reader) {
        int tag = reader.readVarInt();
        if (tag != IPV4_TAG) {
            return new String(reader.readBytes(tag - 1), StandardCharsets.UTF_8);
        }
        byte[] text = new byte[MAX_IPV4_TEXT_LENGTH];
        int length = 0;
        for (int i = 0; i < 4; i++) {
            int octet = reader.readByte() & 0xff;
            if (octet >= 100) {
                text[length++] = (byte) ('0' + octet / 100);
            }
            if (octet >= 10) {
                text[length++] = (byte) ('0' + octet / 10 % 10);
            }
            text[length++] = (byte) ('0' + octet % 10);
            if (i < 3) {
                text[length++] = '.';
            }
        }
        return new String(text, 0, length, StandardCharsets.ISO_8859_1);
    }

    static void skip(PackedRecordReader reader) {
        int tag = reader.readVarInt();
        reader.skip(tag == IPV4_TAG ? 4 : tag - 1);
    }

    /** Reads one entry and appends it to the list as 4 or 16 bytes. Skips hostnames. */
    public static void readBytes(PackedRecordReader reader, List<byte[]> addresses) {
        int tag = reader.readVarInt();
        if (tag == IPV4_TAG) {
            addresses.add(reader.readBytes(4));
        } else {
            Cidr.parseAddress(new String(reader.readBytes(tag - 1), StandardCharsets.UTF_8))
                    .ifPresent(addresses::add);
        }
    }

    /**
     * Parses an IPv4 address without leading zeros. Returns 0 for any other text, and for 0.0.0.0.
     */
    private static int parseCanonicalIpv4(String text) {
        int bits = 0;
        int octet = -1;
        int dots = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.' && octet >= 0 && dots < 3) {
                bits = (bits << 8) | octet;
                octet = -1;
                dots++;
            } else if (c >= '0' && c <= '9' && octet != 0) {
                octet = Math.max(octet, 0) * 10 + c - '0';
                if (octet > 255) {
                    return 0;
                }
            } else {
                return 0;
            }
        }
        return dots == 3 && octet >= 0 ? (bits << 8) | octet : 0;
    }
}
