package dev.portolan.control.state;

import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decodes the primitives of stored commands and snapshots, as written by {@link BinaryWriter}. Throws {@link FormatException} for malformed input and {@link UncheckedIOException} if the source fails.
 */
final class BinaryReader {
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final int BUFFER = 64 * 1024;

    // Shared by all readers, because the same few names recur in every command.
    private static final KnownNames<ResourceType> TYPES = new KnownNames<>();
    private static final KnownNames<Namespace> NAMESPACES = new KnownNames<>();
    private static final KnownNames<String> CLIENTS = new KnownNames<>();

    private final InputStream rest;
    private final long size;
    private final byte[] buffer;
    private int next;
    private int end;

    /**
 * The offset of the buffer's first byte in the source.
 */
    private long passed;

    BinaryReader(byte[] bytes) {
        this(bytes, bytes.length, InputStream.nullInputStream(), bytes.length);
    }

    /**
 * Creates a reader for a stream of unknown length. The reader buffers ahead, so it must be the stream's only consumer.
 */
    BinaryReader(InputStream in) {
        this(new byte[BUFFER], 0, in, Long.MAX_VALUE);
    }

    private BinaryReader(byte[] buffer, int end, InputStream rest, long size) {
        this.buffer = buffer;
        this.end = end;
        this.rest = rest;
        this.size = size;
    }

    int tag() {
        need(1);
        return buffer[next++];
    }

    int integer() {
        need(Integer.BYTES);
        int value = (int) INT.get(buffer, next);
        next += Integer.BYTES;
        return value;
    }

    long number() {
        need(Long.BYTES);
        long value = (long) LONG.get(buffer, next);
        next += Long.BYTES;
        return value;
    }

    /**
 * Reads an element count and checks it against the remaining input.
 */
    int count() {
        int count = integer();
        if (count < 0 || count > size - position()) {
            throw new FormatException(
                    "at byte " + position() + ": invalid element count " + count);
        }
        return count;
    }

    byte[] bytes() {
        int count = count();
        if (count > buffer.length) {
            return large(count);
        }
        need(count);
        next += count;
        return Arrays.copyOfRange(buffer, next - count, next);
    }

    String text() {
        int count = count();
        if (count > buffer.length) {
            return new String(large(count), StandardCharsets.UTF_8);
        }
        need(count);
        next += count;
        return new String(buffer, next - count, count, StandardCharsets.UTF_8);
    }

    /**
 * Reads a client name, interned so that the client's requests share one instance.
 */
    String client() {
        return known(CLIENTS, 1, this::text);
    }

    Instant time() {
        return Instant.ofEpochSecond(number(), integer());
    }

    ResourceKey key() {
        ResourceType type = known(TYPES, 2, () -> new ResourceType(text(), text()));
        return new ResourceKey(type, known(NAMESPACES, 1, () -> Namespace.of(text())), text());
    }

    ResourceVector amounts() {
        int count = count();
        Map<String, String> list = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            list.put(text(), text());
        }
        return ResourceVector.parse(list);
    }

    <T> Optional<T> optional(Supplier<T> reader) {
        return tag() == 1 ? Optional.of(reader.get()) : Optional.empty();
    }

    void end() {
        try {
            if (next < end || rest.read() >= 0) {
                throw new FormatException(
                        "unexpected trailing data after byte " + position());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
 * Returns the cached value for the next {@code stringCount} strings, or decodes it with {@code reader} and caches it. Bypasses the cache if the strings are not fully buffered.
 */
    private <T> T known(KnownNames<T> names, int texts, Supplier<T> reader) {
        int from = next;
        int to = from;
        for (int i = 0; i < texts; i++) {
            if (end - to < Integer.BYTES) {
                return reader.get();
            }
            int length = (int) INT.get(buffer, to);
            to += Integer.BYTES;
            if (length < 0 || length > end - to) {
                return reader.get();
            }
            to += length;
        }
        T known = names.find(buffer, from, to);
        if (known != null) {
            next = to;
            return known;
        }
        T read = reader.get();
        names.add(buffer, from, to, read);
        return read;
    }

    private long position() {
        return passed + next;
    }

    /**
 * Ensures that the next {@code count} bytes are in the buffer. They must fit its capacity.
 */
    private void need(int count) {
        if (end - next < count) {
            fill(count);
        }
    }

    private void fill(int count) {
        if (size < Long.MAX_VALUE) {
            throw endsAt(passed + end);
        }
        System.arraycopy(buffer, next, buffer, 0, end - next);
        passed += next;
        end -= next;
        next = 0;
        try {
            end += rest.readNBytes(buffer, end, buffer.length - end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (end < count) {
            throw endsAt(passed + end);
        }
    }

    private byte[] large(int count) {
        int buffered = end - next;
        try {
            // readNBytes allocates as data arrives, so a corrupt length cannot cause a huge
            // allocation.
            byte[] further = rest.readNBytes(count - buffered);
            byte[] all = new byte[buffered + further.length];
            System.arraycopy(buffer, next, all, 0, buffered);
            System.arraycopy(further, 0, all, buffered, further.length);
            next = end;
            passed += further.length;
            if (all.length < count) {
                throw endsAt(position());
            }
            return all;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FormatException endsAt(long position) {
        return new FormatException("unexpected end of data at byte " + position);
    }
}
