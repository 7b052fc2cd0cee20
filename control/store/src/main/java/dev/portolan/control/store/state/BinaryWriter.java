package dev.portolan.control.store.state;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Encodes the primitives of stored commands and snapshots: big-endian numbers, and length-prefixed
 * bytes and UTF-8 strings. Throws {@link UncheckedIOException} if the target fails.
 */
final class BinaryWriter {
    private final DataOutputStream out;

    BinaryWriter(OutputStream out) {
        this.out = new DataOutputStream(out);
    }

    void writeTag(int tag) {
        unchecked(() -> out.writeByte(tag));
    }

    void writeNumber(int number) {
        unchecked(() -> out.writeInt(number));
    }

    void writeNumber(long number) {
        unchecked(() -> out.writeLong(number));
    }

    void writeBytes(byte[] content) {
        unchecked(() -> {
            out.writeInt(content.length);
            out.write(content);
        });
    }

    void writeString(String text) {
        writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    void writeInstant(Instant time) {
        writeNumber(time.getEpochSecond());
        writeNumber(time.getNano());
    }

    void writeKey(ResourceKey key) {
        writeString(key.type().group());
        writeString(key.type().plural());
        writeString(key.namespace().name());
        writeString(key.name());
    }

    void writeResources(ResourceVector amounts) {
        Map<String, String> quantities = amounts.toResourceList();
        writeNumber(quantities.size());
        quantities.forEach((name, amount) -> {
            writeString(name);
            writeString(amount);
        });
    }

    <T> void writeOptional(Optional<T> value, Consumer<T> writer) {
        writeTag(value.isPresent() ? 1 : 0);
        value.ifPresent(writer);
    }

    <T> void writeList(Collection<T> elements, Consumer<T> writer) {
        writeNumber(elements.size());
        elements.forEach(writer);
    }

    private interface IoAction {
        void run() throws IOException;
    }

    private static void unchecked(IoAction action) {
        try {
            action.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
