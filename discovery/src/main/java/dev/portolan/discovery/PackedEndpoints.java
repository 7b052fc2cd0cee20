package dev.portolan.discovery;

import dev.portolan.discovery.table.RecordReader;
import dev.portolan.discovery.table.RecordWriter;
import dev.portolan.model.service.Endpoint;

import java.util.List;
import java.util.Optional;

/**
 * An immutable list of encoded endpoints. They are decoded lazily, because most DNS answers need only their count.
 */
final class PackedEndpoints extends PackedList<Endpoint> {
    private static final int READY = 1;
    private static final int NAMED = 2;

    private final int ready;

    private PackedEndpoints(int size, int ready, RecordReader packed) {
        super(size, packed);
        this.ready = ready;
    }

    static void write(List<Endpoint> endpoints, RecordWriter to) {
        to.putNumber(endpoints.size());
        to.putNumber(endpoints.stream().filter(Endpoint::ready).count());
        for (Endpoint endpoint : endpoints) {
            to.putByte(
                    (endpoint.ready() ? READY : 0) | (endpoint.hostname().isPresent() ? NAMED : 0));
            PackedAddress.write(endpoint.address(), to);
            endpoint.hostname().ifPresent(to::putText);
        }
    }

    /**
 * Wraps the rest of the record without decoding it. The endpoints must be the record's last field.
 */
    static List<Endpoint> read(RecordReader from) {
        int size = from.readCount();
        int ready = from.readCount();
        return size == 0 ? List.of() : new PackedEndpoints(size, ready, from.rest());
    }

    static void readAddresses(RecordReader from, List<byte[]> to) {
        int size = from.readCount();
        var _ = from.readCount();
        for (int i = 0; i < size; i++) {
            int flags = from.readByte();
            PackedAddress.readBytes(from, to);
            if ((flags & NAMED) != 0) {
                var _ = from.readText();
            }
        }
    }

    int ready() {
        return ready;
    }

    @Override
    Endpoint unpack(RecordReader from) {
        int flags = from.readByte();
        String address = PackedAddress.read(from);
        Optional<String> hostname =
                (flags & NAMED) == 0 ? Optional.empty() : Optional.of(from.readText());
        return new Endpoint(address, hostname, (flags & READY) != 0);
    }
}
