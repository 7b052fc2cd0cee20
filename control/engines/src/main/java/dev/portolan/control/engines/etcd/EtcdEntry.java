package dev.portolan.control.engines.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Longs;

import dev.portolan.control.store.state.RestoredState;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * An entry of the log, stored as one value: a tag, the time, the payload and a CRC-32C. Any change
 * to the encoding needs a new {@link EtcdIdentity#FORMAT}.
 *
 * @param time the writer's clock, used only to estimate the age of a restored etcd
 */
record EtcdEntry(EntryId id, Instant time, Payload payload) {
    /** Leaves room for keys and framing in a request, which etcd limits to 1.5 MiB by default. */
    static final int MAX_PAYLOAD_BYTES = 1 << 20;

    sealed interface Payload {}

    /** A group commit: commands in the order of their application. */
    record Commands(List<ByteBuffer> commands) implements Payload {}

    /** The start of a command that is too large for one entry. Has no effect by itself. */
    record FirstFragment(ByteBuffer bytes) implements Payload {}

    /** The rest of the command that {@code first}, in the same segment, began. */
    record LastFragment(EntryId first, ByteBuffer bytes) implements Payload {}

    /** The start of the next term, whose leader is the writer of the entry. */
    record Election() implements Payload {}

    /** The point at which a node noticed that etcd was restored; see {@link RestoredState}. */
    record Restore(Duration age) implements Payload {}

    /** Returns the bytes that a command takes in {@link Commands}. */
    static int sizeOf(ByteBuffer command) {
        return Integer.BYTES + command.remaining();
    }

    byte[] encode() {
        List<ByteBuffer> fields =
                switch (payload) {
                    case Commands group -> group.commands();
                    case FirstFragment first -> List.of(first.bytes());
                    case LastFragment last ->
                            List.of(UTF_8.encode(last.first().value()), last.bytes());
                    case Election _ -> List.of();
                    case Restore restore ->
                            List.of(ByteBuffer.wrap(Longs.toByteArray(restore.age().toMillis())));
                };
        char tag =
                switch (payload) {
                    case Commands _ -> 'C';
                    case FirstFragment _ -> 'F';
                    case LastFragment _ -> 'L';
                    case Election _ -> 'E';
                    case Restore _ -> 'R';
                };
        int fieldBytes = fields.stream().mapToInt(EtcdEntry::sizeOf).sum();
        ByteBuffer out = ByteBuffer.allocate(1 + Long.BYTES + fieldBytes + Integer.BYTES);
        out.put((byte) tag).putLong(time.toEpochMilli());
        fields.forEach(field -> out.putInt(field.remaining()).put(field.duplicate()));
        return out.putInt(checksum(out.array(), out.position())).array();
    }

    static EtcdEntry decode(EntryId id, byte[] value) {
        int length = value.length - Integer.BYTES;
        if (length < 1 + Long.BYTES
                || ByteBuffer.wrap(value).getInt(length) != checksum(value, length)) {
            throw EtcdException.damaged("log entry " + id.value(), "does not match its checksum");
        }
        ByteBuffer in = ByteBuffer.wrap(value, 0, length);
        byte tag = in.get();
        Instant time = Instant.ofEpochMilli(in.getLong());
        List<ByteBuffer> fields = new ArrayList<>();
        while (in.hasRemaining()) {
            int size = in.getInt();
            fields.add(in.slice(in.position(), size));
            in.position(in.position() + size);
        }
        return new EtcdEntry(
                id,
                time,
                switch (tag) {
                    case 'C' -> new Commands(fields);
                    case 'F' -> new FirstFragment(fields.getFirst());
                    case 'L' ->
                            new LastFragment(
                                    new EntryId(UTF_8.decode(fields.getFirst()).toString()),
                                    fields.getLast());
                    case 'E' -> new Election();
                    case 'R' -> new Restore(Duration.ofMillis(fields.getFirst().getLong()));
                    default ->
                            throw new IllegalStateException(
                                    "a newer version wrote log entry "
                                            + id.value()
                                            + " to etcd: start that version on this node");
                });
    }

    /**
     * Returns about the space that this entry takes in etcd, with its key and the head's. A first
     * fragment counts with its last: otherwise it would send other writers to the next segment,
     * where the last cannot follow.
     */
    long storedBytes() {
        int overhead = 256;
        return overhead
                + switch (payload) {
                    case Commands group ->
                            group.commands().stream().mapToLong(EtcdEntry::sizeOf).sum();
                    case LastFragment last -> MAX_PAYLOAD_BYTES + last.bytes().remaining();
                    case FirstFragment _, Election _, Restore _ -> 0;
                };
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
