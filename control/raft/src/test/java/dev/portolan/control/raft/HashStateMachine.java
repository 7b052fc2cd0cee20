package dev.portolan.control.raft;

import java.nio.ByteBuffer;

/** A minimal state machine whose state is a running hash of all applied entries. */
final class HashStateMachine {
    private long appliedIndex;
    private long hash;

    long appliedIndex() {
        return appliedIndex;
    }

    long hash() {
        return hash;
    }

    void apply(LogEntry entry) {
        if (entry.index() != appliedIndex + 1) {
            throw new IllegalStateException(entry + " applied after " + appliedIndex);
        }
        appliedIndex = entry.index();
        hash = 31 * hash + entry.position().hashCode();
        for (byte value : entry.payload()) {
            hash = 31 * hash + value;
        }
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
    }

    void restore(RaftSnapshot snapshot) {
        appliedIndex = snapshot.lastIncluded().index();
        hash = ByteBuffer.wrap(snapshot.data()).getLong();
    }
}
