package dev.portolan.control.engines.etcd;

import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RestoredState;

import java.util.List;

/**
 * A state that was rebuilt from etcd's snapshot and log, and that no reader has seen yet.
 *
 * @param firstSegment the oldest segment that etcd still holds
 * @param readRevision etcd's revision at which the state was current
 */
record LoadedLog(FederationState state, LogCursor cursor, long firstSegment, long readRevision) {
    static LoadedLog read(EtcdConnection etcd, EtcdKeys keys) {
        StoredSnapshot snapshots = new StoredSnapshot(etcd, keys);
        StoredSnapshot.Current snapshot = snapshots.current();
        EtcdPosition start = snapshot.manifest().position();
        FederationState state = snapshots.read(snapshot);
        StoredLog log = new StoredLog(etcd, keys);
        StoredLog.Head head = log.head();
        List<EtcdEntry> entries =
                log.entriesBetween(start, head)
                        .orElseThrow(() ->
                                snapshots.missing(
                                        snapshot, "the first or last entry under " + keys.log()));
        LogCursor cursor = new LogCursor(start);
        for (EtcdEntry entry : entries) {
            for (byte[] command : cursor.advance(entry)) {
                state = state.apply(cursor.position().term(), CommandCodec.decode(command)).next();
            }
            if (entry.payload() instanceof EtcdEntry.Restore restore) {
                state = RestoredState.from(state, restore.age());
                cursor.jumpTo(state.term());
            }
        }
        return new LoadedLog(state, cursor, start.segment(), head.readRevision());
    }
}
