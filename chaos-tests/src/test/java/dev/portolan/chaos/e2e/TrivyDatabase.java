package dev.portolan.chaos.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes a vulnerability database with one advisory in bbolt's file format, so that trivy scans
 * offline.
 */
final class TrivyDatabase {
    static final String ADVISORY = "CVE-2099-0001";
    private static final int PAGE_BYTES = 4_096;

    private final ByteBuffer file =
            ByteBuffer.allocate(16 * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private int nextPage = 3;

    private TrivyDatabase() {}

    /** The advisory is HIGH, and concerns musl below 1.2.4 in Alpine 3.18. */
    static void writeTo(Path directory) throws IOException {
        var database = new TrivyDatabase();
        int root =
                database.bucket(
                        Map.of(
                                "alpine 3.18",
                                Map.of(
                                        "musl",
                                        Map.of(ADVISORY, "{\"FixedVersion\": \"1.2.4-r0\"}")),
                                "vulnerability",
                                Map.of(ADVISORY, "{\"Severity\": \"HIGH\"}")));
        database.meta(0, root);
        database.meta(1, root);
        database.startPage(2, 0x10, 0); // the free list
        Files.write(Files.createDirectories(directory).resolve("trivy.db"), database.file.array());
        Files.writeString(directory.resolve("metadata.json"), "{\"Version\": 2}");
    }

    /** Writes a leaf whose values are strings or buckets, and returns its page. */
    private int bucket(Map<?, ?> entries) {
        Map<String, Object> values = new TreeMap<>();
        entries.forEach((key, value) ->
                values.put(
                        (String) key, value instanceof Map<?, ?> nested ? bucket(nested) : value));
        startPage(nextPage, 0x02, values.size());
        int data = file.position() + 16 * values.size();
        for (var entry : values.entrySet()) {
            byte[] key = entry.getKey().getBytes(UTF_8);
            byte[] value =
                    entry.getValue() instanceof Integer page
                            ? Arrays.copyOf(new byte[] {page.byteValue()}, 16)
                            : entry.getValue().toString().getBytes(UTF_8);
            int offset = data - file.position();
            file.putInt(entry.getValue() instanceof Integer ? 1 : 0)
                    .putInt(offset)
                    .putInt(key.length)
                    .putInt(value.length);
            file.put(data, key).put(data + key.length, value);
            data += key.length + value.length;
        }
        return nextPage++;
    }

    private void meta(int page, int root) {
        startPage(page, 0x04, 0);
        int start = file.position();
        file.putInt(0xED0CDAED).putInt(2).putInt(PAGE_BYTES).putInt(0);
        file.putLong(root).putLong(0).putLong(2).putLong(nextPage).putLong(page);
        long fnv = 0xcbf29ce484222325L;
        for (int i = start; i < file.position(); i++) {
            fnv = (fnv ^ Byte.toUnsignedLong(file.get(i))) * 0x100000001b3L;
        }
        file.putLong(fnv);
    }

    private void startPage(int page, int type, int count) {
        file.position(page * PAGE_BYTES)
                .putLong(page)
                .putShort((short) type)
                .putShort((short) count)
                .putInt(0);
    }
}
