package dev.portolan.discovery.packed;

import dev.portolan.discovery.table.PackedRecordReader;
import dev.portolan.discovery.table.PackedRecordWriter;
import dev.portolan.model.service.ServiceEndpoint;

import java.util.List;
import java.util.Optional;

/**
 * An immutable list of encoded endpoints. They are decoded lazily, because most DNS answers need
 * only their count.
 */
public final class PackedEndpoints extends PackedList<ServiceEndpoint> {
    private static final int READY = 1;
    private static final int HAS_HOSTNAME = 2;

    private final int readyCount;

    private PackedEndpoints(int size, int readyCount, PackedRecordReader packed) {
        super(size, packed);
        this.readyCount = readyCount;
    }

    public static void write(List<ServiceEndpoint> endpoints, PackedRecordWriter writer) {
        writer.putVarLong(endpoints.size());
        writer.putVarLong(endpoints.stream().filter(ServiceEndpoint::ready).count());
        for (ServiceEndpoint endpoint : endpoints) {
            writer.putByte(
                    (endpoint.ready() ? READY : 0)
                            | (endpoint.hostname().isPresent() ? HAS_HOSTNAME : 0));
            AddressCodec.write(endpoint.address(), writer);
            endpoint.hostname().ifPresent(writer::putString);
        }
    }

    /**
     * Wraps the rest of the record without decoding it. The endpoints must be the record's last
     * field.
     */
    public static List<ServiceEndpoint> read(PackedRecordReader reader) {
        int size = reader.readVarInt();
        int readyCount = reader.readVarInt();
        return size == 0 ? List.of() : new PackedEndpoints(size, readyCount, reader.duplicate());
    }

    public static void readAddresses(PackedRecordReader reader, List<byte[]> addresses) {
        int size = reader.readVarInt();
        var _ = reader.readVarInt();
        for (int i = 0; i < size; i++) {
            int flags = reader.readByte();
            AddressCodec.readBytes(reader, addresses);
            if ((flags & HAS_HOSTNAME) != 0) {
                var _ = reader.readString();
            }
        }
    }

    public int readyCount() {
        return readyCount;
    }

    @Override
    ServiceEndpoint unpack(PackedRecordReader reader) {
        int flags = reader.readByte();
        String address = AddressCodec.read(reader);
        Optional<String> hostname =
                (flags & HAS_HOSTNAME) == 0 ? Optional.empty() : Optional.of(reader.readString());
        return new ServiceEndpoint(address, hostname, (flags & READY) != 0);
    }
}
