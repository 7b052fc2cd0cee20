package dev.portolan.control.backup;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.state.FederationState;
import dev.portolan.model.control.Backups;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;

/**
 * Takes backups of a running node. The state is immutable, so it is encoded on the caller's thread while the node continues to apply writes.
 */
public final class OnlineBackups implements Backups {
    private final String cluster;
    private final Supplier<LogIndex> confirm;
    private final Supplier<FederationState> state;
    private final InstantSource clock;

    /**
 * @param confirm obtains a read index and waits until it is applied locally
 * @param state supplies the latest local state
 */
    public OnlineBackups(
            String cluster,
            Supplier<LogIndex> confirm,
            Supplier<FederationState> state,
            InstantSource clock) {
        this.cluster = cluster;
        this.confirm = confirm;
        this.state = state;
        this.clock = clock;
    }

    @Override
    public void write(OutputStream target) throws IOException {
        LogIndex index = confirm.get();
        Instant taken = clock.instant();
        FederationState copy = state.get();
        BackupLabel label =
                new BackupLabel(cluster, taken, true, index, index, copy.revision(), copy.size());
        new Backup(label, copy).write(target);
    }
}
