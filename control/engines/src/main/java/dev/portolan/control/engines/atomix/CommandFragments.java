package dev.portolan.control.engines.atomix;

import dev.portolan.control.store.log.CommandLog;
import dev.portolan.model.control.Term;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The payload format of Atomix log entries: a whole command, or one fragment of a large command.
 * Entries are kept small because an Atomix reader at the end of the log copies twice the maximum
 * entry size from the file on every poll.
 *
 * <pre>
 * command    term (8 bytes, not negative)  payload
 * fragment   ~term (8)  number from 0 (4)  fragment count (4)  payload
 * </pre>
 *
 * <p>The fragments of a command are consecutive entries of one term. A leader that is deposed
 * midway leaves an incomplete sequence, which is ignored.
 */
final class CommandFragments {
    /** The maximum number of command bytes in one entry. */
    static final int MAX_FRAGMENT_BYTES = 64 * 1024;

    private CommandFragments() {}

    /** Returns the entry payloads for a command, in order. A small command needs only one. */
    static List<byte[]> split(long term, byte[] command) {
        if (command.length <= MAX_FRAGMENT_BYTES) {
            return List.of(
                    ByteBuffer.allocate(Long.BYTES + command.length)
                            .putLong(term)
                            .put(command)
                            .array());
        }
        int count = Math.ceilDiv(command.length, MAX_FRAGMENT_BYTES);
        List<byte[]> entries = new ArrayList<>(count);
        for (int number = 0; number < count; number++) {
            int offset = number * MAX_FRAGMENT_BYTES;
            int length = Math.min(MAX_FRAGMENT_BYTES, command.length - offset);
            entries.add(
                    ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES + length)
                            .putLong(~term)
                            .putInt(number)
                            .putInt(count)
                            .put(command, offset, length)
                            .array());
        }
        return List.copyOf(entries);
    }

    /**
     * A decoded entry.
     *
     * @param number the zero-based position within the command
     * @param count the number of fragments; 1 for a whole command
     */
    record Fragment(Term term, int number, int count, ByteBuffer bytes) {}

    /**
     * Decodes an entry.
     *
     * @throws IllegalStateException if the entry is malformed
     */
    static Fragment read(byte[] entry) {
        if (entry.length < Long.BYTES) {
            throw new IllegalStateException("truncated log entry of " + entry.length + " bytes");
        }
        ByteBuffer bytes = ByteBuffer.wrap(entry);
        long term = bytes.getLong();
        if (term >= 0) {
            return new Fragment(new Term(term), 0, 1, bytes.slice());
        }
        if (bytes.remaining() < 2 * Integer.BYTES) {
            throw new IllegalStateException(
                    "truncated command fragment of " + entry.length + " bytes");
        }
        int number = bytes.getInt();
        int count = bytes.getInt();
        if (number < 0
                || number >= count
                || count < 2
                || count > Math.ceilDiv(CommandLog.MAX_COMMAND_BYTES, MAX_FRAGMENT_BYTES)
                || bytes.remaining() > MAX_FRAGMENT_BYTES) {
            throw new IllegalStateException("invalid command fragment " + number + " of " + count);
        }
        return new Fragment(new Term(~term), number, count, bytes.slice());
    }
}
