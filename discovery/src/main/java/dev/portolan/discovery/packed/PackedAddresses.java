package dev.portolan.discovery.packed;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;

import java.util.ArrayList;
import java.util.List;

/**
 * An immutable list of encoded addresses. Strings are created lazily, because DNS responses need
 * only the bytes.
 */
public final class PackedAddresses extends PackedList<String> {
    private PackedAddresses(int size, PackedRecordReader packed) {
        super(size, packed);
    }

    public static void write(List<String> addresses, PackedRecordWriter writer) {
        writer.putVarLong(addresses.size());
        addresses.forEach(address -> AddressCodec.write(address, writer));
    }

    public static List<String> read(PackedRecordReader reader) {
        int size = reader.readVarInt();
        if (size == 0) {
            return List.of();
        }
        var packed = new PackedAddresses(size, reader.duplicate());
        for (int i = 0; i < size; i++) {
            AddressCodec.skip(reader);
        }
        return packed;
    }

    /** Returns an immutable copy without decoding a packed list. */
    public static List<String> copyOf(List<String> addresses) {
        return addresses instanceof PackedAddresses ? addresses : List.copyOf(addresses);
    }

    /** Returns each IP address as 4 or 16 bytes, skipping hostnames. */
    public static List<byte[]> bytesOf(List<String> addresses) {
        List<byte[]> result = new ArrayList<>(addresses.size());
        if (addresses instanceof PackedAddresses packedList) {
            PackedRecordReader reader = packedList.newReader();
            for (int i = 0; i < packedList.size(); i++) {
                AddressCodec.readBytes(reader, result);
            }
        } else {
            addresses.forEach(address -> Cidr.parseAddress(address).ifPresent(result::add));
        }
        return result;
    }

    @Override
    String unpack(PackedRecordReader reader) {
        return AddressCodec.read(reader);
    }
}
