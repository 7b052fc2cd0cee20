package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordTable;
import dev.portolan.discovery.table.RecordWriter;
import dev.portolan.discovery.table.TableBuilder;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maintains the index from IP addresses to services that answers PTR queries.
 * 
 * <p>A record holds the address length, the address, and the four-byte hash of the service's key once for each occurrence of the address in a report. Not thread-safe.
 */
final class PointerFold {
    private final TableBuilder pointers;
    private final RecordWriter writer = new RecordWriter();

    PointerFold(RecordTable table) {
        this.pointers = new TableBuilder(table);
    }

    /**
 * Returns the distinct key hashes of the services that use an address.
 */
    static Set<Integer> find(RecordTable pointers, byte[] address) {
        RecordReader record = pointers.find(key(address));
        Set<Integer> hashes = new TreeSet<>();
        while (record != null && record.hasMore()) {
            hashes.add(ByteBuffer.wrap(record.readBytes(Integer.BYTES)).getInt());
        }
        return hashes;
    }

    /**
 * Applies the difference between a service's old and new addresses. Skips the common prefix and suffix, because most addresses of a large service do not change.
 */
    @SuppressWarnings("ByteBufferBackingArray") // every buffer here wraps a whole array
    void change(int hash, List<byte[]> before, List<byte[]> after) {
        int from = 0;
        int shorter = Math.min(before.size(), after.size());
        while (from < shorter && Arrays.equals(before.get(from), after.get(from))) {
            from++;
        }
        int last = 0;
        while (last < shorter - from
                && Arrays.equals(
                        before.get(before.size() - 1 - last), after.get(after.size() - 1 - last))) {
            last++;
        }
        Map<ByteBuffer, Integer> changes = new HashMap<>();
        for (byte[] address : before.subList(from, before.size() - last)) {
            changes.merge(ByteBuffer.wrap(address), -1, Integer::sum);
        }
        for (byte[] address : after.subList(from, after.size() - last)) {
            changes.merge(ByteBuffer.wrap(address), 1, Integer::sum);
        }
        changes.forEach((address, change) -> {
            if (change != 0) {
                byte[] bytes = new byte[address.remaining()];
                address.get(0, bytes);
                change(bytes, hash, change);
            }
        });
    }

    RecordTable build() {
        return pointers.build();
    }

    /**
 * Adds {@code delta} occurrences of a hash to an address, or removes them if it is negative.
 */
    private void change(byte[] address, int hash, int more) {
        byte[] key = key(address);
        RecordReader record = pointers.find(key);
        writer.clear();
        writer.putBytes(key, 0, key.length);
        int left = -more;
        while (record != null && record.hasMore()) {
            byte[] known = record.readBytes(Integer.BYTES);
            if (left > 0 && ByteBuffer.wrap(known).getInt() == hash) {
                left--;
            } else {
                writer.putBytes(known, 0, known.length);
            }
        }
        byte[] added = ByteBuffer.allocate(Integer.BYTES).putInt(hash).array();
        for (int i = 0; i < more; i++) {
            writer.putBytes(added, 0, added.length);
        }
        if (writer.length() == key.length) {
            pointers.remove(key);
        } else {
            pointers.put(key, writer.toBytes());
        }
    }

    private static byte[] key(byte[] address) {
        byte[] key = new byte[1 + address.length];
        key[0] = (byte) address.length;
        System.arraycopy(address, 0, key, 1, address.length);
        return key;
    }
}
