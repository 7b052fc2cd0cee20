package dev.portolan.control.engines.atomix;

import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.impl.RaftServiceManager;
import io.atomix.storage.journal.JournalReader;

import java.lang.reflect.Field;
import java.util.List;

/**
 * A workaround for stale read-ahead buffers in Atomix's journal readers.
 *
 * <p>When a follower's log is truncated and rewritten, as happens to a returning leader, Atomix
 * rewinds only the readers past the truncation point. An earlier reader continues from its buffer,
 * returns entries that were never committed, and then stalls in the middle of an entry until the
 * node restarts. This class discards the buffers after every truncation. Confined to the Raft
 * thread.
 */
final class ReadAheadGuard {
    private final List<JournalReader<?>> readers;

    ReadAheadGuard(List<JournalReader<?>> readers) {
        this.readers = List.copyOf(readers);
    }

    /**
     * Returns a guard for the readers of the server's role and of its state machine. The latter is
     * found by reflection.
     *
     * @throws IllegalStateException if the Atomix version lacks the expected field
     */
    static ReadAheadGuard of(RaftContext raft) {
        try {
            Field field = RaftServiceManager.class.getDeclaredField("reader");
            field.setAccessible(true);
            if (field.get(raft.getServiceManager())
                    instanceof JournalReader<?> stateMachineReader) {
                return new ReadAheadGuard(List.of(raft.getLogReader(), stateMachineReader));
            }
            throw new IllegalStateException(
                    "unsupported Atomix version: RaftServiceManager.reader has type "
                            + field.getType());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "unsupported Atomix version: cannot access RaftServiceManager.reader", e);
        }
    }

    /** Makes every reader reload its next entry from the journal. */
    void discardBuffers() {
        readers.forEach(reader -> reader.reset(reader.getNextIndex()));
    }
}
