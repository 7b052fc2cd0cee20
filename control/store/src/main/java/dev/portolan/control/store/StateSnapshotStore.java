package dev.portolan.control.store;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachinePeers;
import dev.portolan.control.store.state.FederationState;

/**
 * Storage for snapshots of the state machine: either inline in the Raft snapshot, or in separate
 * files that the Raft snapshot refers to.
 */
public interface StateSnapshotStore extends AutoCloseable {
    /**
     * A state read from a snapshot.
     *
     * @param index the last log entry included in the state
     */
    record LoadedSnapshot(LogIndex index, FederationState state) {}

    /**
     * Starts a snapshot without waiting for the disk. Returns the data that the log stores and
     * later passes to {@link #restore}.
     */
    byte[] take(LogIndex index, FederationState state);

    /** Waits until the latest snapshot is on disk. */
    void awaitDurable();

    /**
     * Loads the state for data that {@link #take} returned on any node. May return a later state.
     */
    LoadedSnapshot restore(LogIndex index, byte[] snapshotData);

    void setPeers(StateMachinePeers peers);

    byte[] handlePeerRequest(byte[] request);

    @Override
    void close();
}
