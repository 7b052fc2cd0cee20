package dev.portolan.control.raft;

import java.nio.ByteBuffer;

/**
 * A minimal state machine whose state is a running hash of all applied entries.
 */
final class Replica {
    private long applied;
    private long state;

    long applied() {
        return applied;
    }

    long state() {
        return state;
    }

    void apply(Entry entry) {
        if (entry.index() != applied + 1) {
            throw new IllegalStateException(entry + " applied after " + applied);
        }
        applied = entry.index();
        state = 31 * state + entry.position().hashCode();
        for (byte part : entry.payload()) {
            state = 31 * state + part;
        }
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(Long.BYTES).putLong(state).array();
    }

    void restore(Snapshot snapshot) {
        applied = snapshot.last().index();
        state = ByteBuffer.wrap(snapshot.state()).getLong();
    }
}
