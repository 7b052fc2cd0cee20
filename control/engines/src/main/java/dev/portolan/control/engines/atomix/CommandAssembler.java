package dev.portolan.control.engines.atomix;

import dev.portolan.model.control.Term;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Reassembles commands from log entries that {@link CommandFragments} produced. A partly assembled
 * command is replicated state, so every snapshot includes {@link #save}. Incomplete fragment
 * sequences are discarded; their command was never acknowledged. Not thread-safe.
 */
final class CommandAssembler {
    /** A consumer of complete commands. */
    @FunctionalInterface
    interface Receiver {
        void accept(Term term, byte[] command);
    }

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private long term;
    private int nextFragment;
    private int fragmentCount;

    /**
     * Adds an entry, and passes the command to the receiver if it is now complete.
     *
     * @throws IllegalStateException if the entry is malformed
     */
    void add(byte[] entry, Receiver receiver) {
        CommandFragments.Fragment fragment = CommandFragments.read(entry);
        if (fragment.number() == 0) {
            reset();
            term = fragment.term().value();
            fragmentCount = fragment.count();
        } else if (fragment.number() != nextFragment
                || fragment.count() != fragmentCount
                || fragment.term().value() != term) {
            reset();
            return;
        }
        ByteBuffer content = fragment.bytes();
        bytes.write(content.array(), content.arrayOffset(), content.remaining());
        nextFragment++;
        if (nextFragment == fragmentCount) {
            byte[] command = bytes.toByteArray();
            reset();
            receiver.accept(fragment.term(), command);
        }
    }

    /** Serializes the partly assembled command. */
    byte[] save() {
        return ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + bytes.size())
                .putLong(term)
                .putInt(nextFragment)
                .putInt(fragmentCount)
                .put(bytes.toByteArray())
                .array();
    }

    /** Resumes from the output of {@link #save}. */
    void restore(byte[] saved) {
        ByteBuffer buffer = ByteBuffer.wrap(saved);
        reset();
        term = buffer.getLong();
        nextFragment = buffer.getInt();
        fragmentCount = buffer.getInt();
        bytes.write(saved, buffer.position(), buffer.remaining());
    }

    /** Discards the partly assembled command. */
    private void reset() {
        bytes.reset();
        term = 0;
        nextFragment = 0;
        fragmentCount = 0;
    }
}
