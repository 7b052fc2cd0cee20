package dev.portolan.control.raft.wire;

import java.time.DateTimeException;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The binary encoding of one type, for peer messages and files.
 *
 * @param name the type's name in error messages
 * @param writer encodes a value
 * @param reader decodes a value, and throws {@link WireFormatException}, {@link
 *     IllegalArgumentException} or {@link DateTimeException} for invalid input
 */
public record WireCodec<T>(
        String name, BiConsumer<WireWriter, T> writer, Function<WireReader, T> reader) {
    public byte[] encode(T value) {
        WireWriter out = new WireWriter();
        writer.accept(out, value);
        return out.toBytes();
    }

    /**
     * Decodes a value.
     *
     * @throws WireFormatException unless the bytes hold exactly one valid value
     */
    public T decode(byte[] bytes) {
        WireReader in = new WireReader(bytes);
        try {
            T value = reader.apply(in);
            in.expectEnd();
            return value;
        } catch (WireFormatException | IllegalArgumentException | DateTimeException e) {
            throw new WireFormatException("no " + name + ": " + e.getMessage(), e);
        }
    }
}
