package dev.portolan.control.store;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachinePeers;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.SnapshotCodec;

/** A snapshot store that encodes the whole state into the Raft snapshot, and needs no disk. */
final class InlineSnapshotStore implements StateSnapshotStore {
    @Override
    public byte[] take(LogIndex index, FederationState state) {
        return SnapshotCodec.encode(state);
    }

    @Override
    public void awaitDurable() {}

    @Override
    public LoadedSnapshot restore(LogIndex index, byte[] snapshotData) {
        return new LoadedSnapshot(index, SnapshotCodec.decode(snapshotData));
    }

    @Override
    public void setPeers(StateMachinePeers peers) {}

    @Override
    public byte[] handlePeerRequest(byte[] request) {
        throw new UnsupportedOperationException("inline snapshots have no files to serve");
    }

    @Override
    public void close() {}
}
