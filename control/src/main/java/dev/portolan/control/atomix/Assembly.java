package dev.portolan.control.atomix;

import dev.portolan.model.control.Term;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Reassembles commands from log entries that {@link Pieces} produced. A partly assembled command is replicated state, so every snapshot includes {@link #save}. Incomplete fragment sequences are discarded; their command was never acknowledged. Not thread-safe.
 */
final class Assembly {
    /**
 * A consumer of complete commands.
 */
    @FunctionalInterface
    interface Receiver {
        void take(Term term, byte[] command);
    }

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private long term;
    private int next;
    private int count;

    /**
 * Adds an entry, and passes the command to the receiver if it is now complete.
 * @throws IllegalStateException if the entry is malformed
 */
    void add(byte[] entry, Receiver receiver) {
        Pieces.Piece piece = Pieces.read(entry);
        if (piece.number() == 0) {
            drop();
            term = piece.term().value();
            count = piece.count();
        } else if (piece.number() != next
                || piece.count() != count
                || piece.term().value() != term) {
            drop();
            return;
        }
        ByteBuffer content = piece.bytes();
        bytes.write(content.array(), content.arrayOffset(), content.remaining());
        next++;
        if (next == count) {
            byte[] command = bytes.toByteArray();
            drop();
            receiver.take(piece.term(), command);
        }
    }

    /**
 * Serializes the partly assembled command.
 */
    byte[] save() {
        return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + bytes.size())
                .putLong(term)
                .putInt(next)
                .putInt(count)
                .put(bytes.toByteArray())
                .array();
    }

    /**
 * Resumes from the output of {@link #save}.
 */
    void restore(byte[] saved) {
        ByteBuffer from = ByteBuffer.wrap(saved);
        drop();
        term = from.getLong();
        next = from.getInt();
        count = from.getInt();
        bytes.write(saved, from.position(), from.remaining());
    }

    /**
 * Discards the partly assembled command.
 */
    void drop() {
        bytes.reset();
        term = 0;
        next = 0;
        count = 0;
    }
}
