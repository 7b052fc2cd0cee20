package dev.portolan.control.engines.atomix.wire;

import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;

import java.util.List;

/**
 * Encodes an enum with fixed one-byte codes, which stay the same if Atomix reorders its constants.
 *
 * @param values the constants in code order, starting at code 1
 */
record EnumWireCodec<E extends Enum<E>>(List<E> values) {
    EnumWireCodec {
        values = List.copyOf(values);
    }

    void write(WireWriter out, E value) {
        int position = values.indexOf(value);
        if (position < 0) {
            throw new IllegalArgumentException(value + " has no wire code");
        }
        out.writeByte(position + 1);
    }

    E read(WireReader in) {
        int code = in.readByte();
        if (code < 1 || code > values.size()) {
            throw in.malformed("unknown code " + code + " for " + values);
        }
        return values.get(code - 1);
    }
}
