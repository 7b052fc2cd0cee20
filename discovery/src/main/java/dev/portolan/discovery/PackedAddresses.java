package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordWriter;

import java.util.ArrayList;
import java.util.List;

/**
 * An immutable list of encoded addresses. Strings are created lazily, because DNS responses need only the bytes.
 */
final class PackedAddresses extends PackedList<String> {
    private PackedAddresses(int size, RecordReader packed) {
        super(size, packed);
    }

    static void write(List<String> addresses, RecordWriter to) {
        to.putNumber(addresses.size());
        addresses.forEach(address -> PackedAddress.write(address, to));
    }

    static List<String> read(RecordReader from) {
        int size = from.readCount();
        if (size == 0) {
            return List.of();
        }
        var packed = new PackedAddresses(size, from.rest());
        for (int i = 0; i < size; i++) {
            PackedAddress.skip(from);
        }
        return packed;
    }

    /**
 * Returns an immutable copy without decoding a packed list.
 */
    static List<String> copyOf(List<String> addresses) {
        return addresses instanceof PackedAddresses ? addresses : List.copyOf(addresses);
    }

    /**
 * Returns each IP address as 4 or 16 bytes, skipping hostnames.
 */
    static List<byte[]> bytesOf(List<String> addresses) {
        List<byte[]> all = new ArrayList<>(addresses.size());
        if (addresses instanceof PackedAddresses own) {
            RecordReader from = own.packed();
            for (int i = 0; i < own.size(); i++) {
                PackedAddress.readBytes(from, all);
            }
        } else {
            addresses.forEach(address -> Cidr.bytesOf(address).ifPresent(all::add));
        }
        return all;
    }

    @Override
    String unpack(RecordReader from) {
        return PackedAddress.read(from);
    }
}
