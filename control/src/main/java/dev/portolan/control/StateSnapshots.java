package dev.portolan.control;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.log.Others;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.SnapshotCodec;

/**
 * Storage for snapshots of the state machine: either inline in the Raft snapshot, or in separate files that the Raft snapshot refers to.
 */
interface StateSnapshots extends AutoCloseable {
    /**
 * A state read from a snapshot.
 * @param index the last log entry included in the state
 */
    record Restored(LogIndex index, FederationState state) {}

    /**
 * Starts a snapshot without waiting for the disk. Returns the data that the log stores and later passes to {@link #restore}.
 */
    byte[] take(LogIndex index, FederationState state);

    /**
 * Waits until the latest snapshot is on disk.
 */
    void awaitTaken();

    /**
 * Loads the state for data that {@link #take} returned on any node. May return a later state.
 */
    Restored restore(LogIndex index, byte[] taken);

    void meet(Others others);

    byte[] answer(byte[] question);

    @Override
    void close();

    /**
 * Returns a store that encodes the whole state into the Raft snapshot.
 */
    static StateSnapshots inline() {
        return new StateSnapshots() {
            @Override
            public byte[] take(LogIndex index, FederationState state) {
                return SnapshotCodec.encode(state);
            }

            @Override
            public void awaitTaken() {}

            @Override
            public Restored restore(LogIndex index, byte[] taken) {
                return new Restored(index, SnapshotCodec.decode(taken));
            }

            @Override
            public void meet(Others others) {}

            @Override
            public byte[] answer(byte[] question) {
                throw new UnsupportedOperationException("inline snapshots have no files to serve");
            }

            @Override
            public void close() {}
        };
    }
}
