package dev.portolan.dns.plugin.geoip;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes a minimal test database in MaxMind DB 2.0 format, with a single IPv4 /8 network. */
public final class MaxMindDbWriter {
    private static final int NODES = 8;
    private static final byte[] METADATA_MARKER = {
        (byte) 0xab, (byte) 0xcd, (byte) 0xef, 'M', 'a', 'x', 'M', 'i', 'n', 'd', '.', 'c', 'o', 'm'
    };

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private MaxMindDbWriter() {}

    /** Writes a database that maps the /8 network with the given first octet to {@code record}. */
    public static void write(Path file, int firstOctet, Map<String, Object> record)
            throws IOException {
        var database = new MaxMindDbWriter();
        for (int bit = 0; bit < NODES; bit++) {
            boolean right = (firstOctet >> (7 - bit) & 1) == 1;
            // The last node points to the data section, which begins 16 bytes after the search
            // tree.
            int next = bit == NODES - 1 ? NODES + 16 : bit + 1;
            database.writeTreePointer(right ? NODES : next);
            database.writeTreePointer(right ? next : NODES);
        }
        database.bytes.writeBytes(new byte[16]);
        database.writeValue(record);
        database.bytes.writeBytes(METADATA_MARKER);
        database.writeValue(
                Map.of(
                        "node_count",
                        NODES,
                        "record_size",
                        (short) 24,
                        "ip_version",
                        (short) 4,
                        "database_type",
                        "Test-City",
                        "languages",
                        List.of("en"),
                        "binary_format_major_version",
                        (short) 2,
                        "binary_format_minor_version",
                        (short) 0,
                        "build_epoch",
                        1L,
                        "description",
                        Map.of("en", "for a test")));
        Files.write(file, database.bytes.toByteArray());
    }

    private void writeTreePointer(int value) {
        bytes.write(value >> 16);
        bytes.write(value >> 8);
        bytes.write(value);
    }

    private void writeValue(Object value) {
        switch (value) {
            case String text -> {
                byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
                writeControlByte(2, encoded.length);
                bytes.writeBytes(encoded);
            }
            case Double number -> {
                writeControlByte(3, 8);
                bytes.writeBytes(ByteBuffer.allocate(8).putDouble(number).array());
            }
            case Short number -> {
                writeControlByte(5, 2);
                bytes.writeBytes(ByteBuffer.allocate(2).putShort(number).array());
            }
            case Integer number -> {
                writeControlByte(6, 4);
                bytes.writeBytes(ByteBuffer.allocate(4).putInt(number).array());
            }
            case Long number -> {
                writeControlByte(9, 8);
                bytes.writeBytes(ByteBuffer.allocate(8).putLong(number).array());
            }
            case Boolean flag -> writeControlByte(14, flag ? 1 : 0);
            case List<?> list -> {
                writeControlByte(11, list.size());
                list.forEach(this::writeValue);
            }
            case Map<?, ?> map -> {
                writeControlByte(7, map.size());
                map.forEach((key, element) -> {
                    writeValue(key);
                    writeValue(element);
                });
            }
            default -> throw new IllegalArgumentException(value.getClass().toString());
        }
    }

    /**
     * Writes the type and size of the next value. Types above 7 and sizes from 29 each need an
     * extra byte.
     */
    private void writeControlByte(int type, int size) {
        int inlineSize = Math.min(size, 29);
        bytes.write((type > 7 ? 0 : type << 5) | inlineSize);
        if (type > 7) {
            bytes.write(type - 7);
        }
        if (size >= 29) {
            bytes.write(size - 29);
        }
    }
}
