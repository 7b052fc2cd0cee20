package dev.portolan.control.store.backup;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.control.BackupSource;

import java.io.IOException;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * Takes backups of a running node. The state is immutable, so it is encoded on the caller's thread
 * while the node continues to apply writes.
 */
public final class OnlineBackups implements BackupSource {
    private final String cluster;
    private final Supplier<LogIndex> readIndex;
    private final Supplier<FederationState> state;
    private final InstantSource clock;

    /**
     * @param readIndex obtains a read index and waits until it is applied locally
     * @param state supplies the latest local state
     */
    public OnlineBackups(
            String cluster,
            Supplier<LogIndex> readIndex,
            Supplier<FederationState> state,
            InstantSource clock) {
        this.cluster = cluster;
        this.readIndex = readIndex;
        this.state = state;
        this.clock = clock;
    }

    @Override
    public void write(OutputStream target) throws IOException {
        LogIndex index = readIndex.get();
        Backup.complete(cluster, clock.instant(), index, state.get()).write(target);
    }
}
