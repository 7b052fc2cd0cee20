package dev.portolan.discovery.catalog;

import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;
import dev.portolan.discovery.table.RecordTable;
import dev.portolan.discovery.table.RecordTableBuilder;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Maintains the index from IP addresses to services that answers PTR queries.
 *
 * <p>A record holds the address length, the address, and the four-byte hash of the service's key
 * once for each occurrence of the address in a report. Not thread-safe.
 */
final class ReverseIndexBuilder {
    private final RecordTableBuilder index = new RecordTableBuilder();
    private final PackedRecordWriter writer = new PackedRecordWriter();

    /** Returns the distinct key hashes of the services that use an address. */
    static Set<Integer> find(RecordTable index, byte[] address) {
        PackedRecordReader record = index.find(key(address));
        Set<Integer> hashes = new TreeSet<>();
        while (record != null && record.hasMore()) {
            hashes.add(ByteBuffer.wrap(record.readBytes(Integer.BYTES)).getInt());
        }
        return hashes;
    }

    /**
     * Applies the difference between a service's old and new addresses. Skips the common prefix and
     * suffix, because most addresses of a large service do not change.
     */
    @SuppressWarnings("ByteBufferBackingArray") // every buffer here wraps a whole array
    void update(int hash, List<byte[]> before, List<byte[]> after) {
        int commonPrefix = 0;
        int minSize = Math.min(before.size(), after.size());
        while (commonPrefix < minSize
                && Arrays.equals(before.get(commonPrefix), after.get(commonPrefix))) {
            commonPrefix++;
        }
        int commonSuffix = 0;
        while (commonSuffix < minSize - commonPrefix
                && Arrays.equals(
                        before.get(before.size() - 1 - commonSuffix),
                        after.get(after.size() - 1 - commonSuffix))) {
            commonSuffix++;
        }
        // A hash map cannot order buffers, so addresses with equal hash codes would be quadratic.
        Map<ByteBuffer, Integer> deltas = new TreeMap<>();
        for (byte[] address : before.subList(commonPrefix, before.size() - commonSuffix)) {
            deltas.merge(ByteBuffer.wrap(address), -1, Integer::sum);
        }
        for (byte[] address : after.subList(commonPrefix, after.size() - commonSuffix)) {
            deltas.merge(ByteBuffer.wrap(address), 1, Integer::sum);
        }
        deltas.forEach((address, delta) -> {
            if (delta != 0) {
                byte[] bytes = new byte[address.remaining()];
                address.get(0, bytes);
                update(bytes, hash, delta);
            }
        });
    }

    RecordTable build() {
        return index.build();
    }

    /**
     * Adds {@code delta} occurrences of a hash to an address, or removes them if it is negative.
     */
    private void update(byte[] address, int hash, int delta) {
        byte[] key = key(address);
        PackedRecordReader record = index.find(key);
        writer.clear();
        writer.putBytes(key, 0, key.length);
        int toRemove = -delta;
        while (record != null && record.hasMore()) {
            byte[] existing = record.readBytes(Integer.BYTES);
            if (toRemove > 0 && ByteBuffer.wrap(existing).getInt() == hash) {
                toRemove--;
            } else {
                writer.putBytes(existing, 0, existing.length);
            }
        }
        byte[] added = ByteBuffer.allocate(Integer.BYTES).putInt(hash).array();
        for (int i = 0; i < delta; i++) {
            writer.putBytes(added, 0, added.length);
        }
        if (writer.length() == key.length) {
            index.remove(key);
        } else {
            index.put(key, writer.toBytes());
        }
    }

    private static byte[] key(byte[] address) {
        byte[] key = new byte[1 + address.length];
        key[0] = (byte) address.length;
        System.arraycopy(address, 0, key, 1, address.length);
        return key;
    }
}
