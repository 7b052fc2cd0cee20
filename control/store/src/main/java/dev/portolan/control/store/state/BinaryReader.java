package dev.portolan.control.store.state;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decodes the primitives of stored commands and snapshots, as written by {@link BinaryWriter}.
 * Throws {@link StateFormatException} for malformed input and {@link UncheckedIOException} if the
 * source fails.
 */
final class BinaryReader {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int BUFFER_BYTES = 64 * 1024;

    // Shared by all readers, because the same few names recur in every command.
    private static final DecodedNameCache<ResourceType> TYPES = new DecodedNameCache<>();
    private static final DecodedNameCache<Namespace> NAMESPACES = new DecodedNameCache<>();
    private static final DecodedNameCache<String> CLIENTS = new DecodedNameCache<>();

    private final InputStream source;
    private final long totalBytes;
    private final byte[] buffer;
    private int cursor;
    private int limit;

    /** The offset of the buffer's first byte in the source. */
    private long bufferOffset;

    BinaryReader(byte[] bytes) {
        this(bytes, bytes.length, InputStream.nullInputStream(), bytes.length);
    }

    /**
     * Creates a reader for a stream of unknown length. The reader buffers ahead, so it must be the
     * stream's only consumer.
     */
    BinaryReader(InputStream in) {
        this(new byte[BUFFER_BYTES], 0, in, Long.MAX_VALUE);
    }

    private BinaryReader(byte[] buffer, int limit, InputStream source, long totalBytes) {
        this.buffer = buffer;
        this.limit = limit;
        this.source = source;
        this.totalBytes = totalBytes;
    }

    int readTag() {
        ensureBuffered(1);
        return buffer[cursor++];
    }

    int readInt() {
        ensureBuffered(Integer.BYTES);
        int value = (int) INT.get(buffer, cursor);
        cursor += Integer.BYTES;
        return value;
    }

    long readLong() {
        ensureBuffered(Long.BYTES);
        long value = (long) LONG.get(buffer, cursor);
        cursor += Long.BYTES;
        return value;
    }

    /** Reads an element count and checks it against the remaining input. */
    int readCount() {
        int count = readInt();
        if (count < 0 || count > totalBytes - position()) {
            throw new StateFormatException(
                    "at byte " + position() + ": invalid element count " + count);
        }
        return count;
    }

    byte[] readBytes() {
        int count = readCount();
        if (count > buffer.length) {
            return readLargeArray(count);
        }
        ensureBuffered(count);
        cursor += count;
        return Arrays.copyOfRange(buffer, cursor - count, cursor);
    }

    String readString() {
        int count = readCount();
        if (count > buffer.length) {
            return new String(readLargeArray(count), StandardCharsets.UTF_8);
        }
        ensureBuffered(count);
        cursor += count;
        return new String(buffer, cursor - count, count, StandardCharsets.UTF_8);
    }

    /** Reads a client name, interned so that the client's requests share one instance. */
    String readClientName() {
        return readInterned(CLIENTS, 1, this::readString);
    }

    Instant readInstant() {
        return Instant.ofEpochSecond(readLong(), readInt());
    }

    Revision readRevision() {
        return new Revision(readLong());
    }

    ResourceKey readKey() {
        ResourceType type =
                readInterned(TYPES, 2, () -> new ResourceType(readString(), readString()));
        return new ResourceKey(
                type, readInterned(NAMESPACES, 1, () -> Namespace.of(readString())), readString());
    }

    ResourceVector readResources() {
        int count = readCount();
        Map<String, String> quantities = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            quantities.put(readString(), readString());
        }
        return ResourceVector.parse(quantities);
    }

    <T> Optional<T> readOptional(Supplier<T> reader) {
        return readTag() == 1 ? Optional.of(reader.get()) : Optional.empty();
    }

    <T> List<T> readList(Supplier<T> reader) {
        // Not presized, so that a corrupt count cannot cause a huge allocation.
        List<T> elements = new ArrayList<>();
        for (int remaining = readCount(); remaining > 0; remaining--) {
            elements.add(reader.get());
        }
        return elements;
    }

    void expectEnd() {
        try {
            if (cursor < limit || source.read() >= 0) {
                throw new StateFormatException("unexpected trailing data after byte " + position());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the cached value for the next {@code stringCount} strings, or decodes it with {@code
     * reader} and caches it. Bypasses the cache if the strings are not fully buffered.
     */
    private <T> T readInterned(DecodedNameCache<T> interner, int stringCount, Supplier<T> reader) {
        int from = cursor;
        int to = from;
        for (int i = 0; i < stringCount; i++) {
            if (limit - to < Integer.BYTES) {
                return reader.get();
            }
            int length = (int) INT.get(buffer, to);
            to += Integer.BYTES;
            if (length < 0 || length > limit - to) {
                return reader.get();
            }
            to += length;
        }
        T cached = interner.get(buffer, from, to);
        if (cached != null) {
            cursor = to;
            return cached;
        }
        T decoded = reader.get();
        interner.put(buffer, from, to, decoded);
        return decoded;
    }

    private long position() {
        return bufferOffset + cursor;
    }

    /** Ensures that the next {@code count} bytes are in the buffer. They must fit its capacity. */
    private void ensureBuffered(int count) {
        if (limit - cursor < count) {
            fill(count);
        }
    }

    private void fill(int count) {
        if (totalBytes < Long.MAX_VALUE) {
            throw truncatedAt(bufferOffset + limit);
        }
        System.arraycopy(buffer, cursor, buffer, 0, limit - cursor);
        bufferOffset += cursor;
        limit -= cursor;
        cursor = 0;
        try {
            limit += source.readNBytes(buffer, limit, buffer.length - limit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (limit < count) {
            throw truncatedAt(bufferOffset + limit);
        }
    }

    private byte[] readLargeArray(int count) {
        int buffered = limit - cursor;
        try {
            // readNBytes allocates as data arrives, so a corrupt length cannot cause a huge
            // allocation.
            byte[] unbuffered = source.readNBytes(count - buffered);
            byte[] combined = new byte[buffered + unbuffered.length];
            System.arraycopy(buffer, cursor, combined, 0, buffered);
            System.arraycopy(unbuffered, 0, combined, buffered, unbuffered.length);
            cursor = limit;
            bufferOffset += unbuffered.length;
            if (combined.length < count) {
                throw truncatedAt(position());
            }
            return combined;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static StateFormatException truncatedAt(long position) {
        return new StateFormatException("unexpected end of data at byte " + position);
    }
}
