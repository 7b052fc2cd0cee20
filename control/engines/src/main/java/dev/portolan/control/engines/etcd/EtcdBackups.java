package dev.portolan.control.engines.etcd;

import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupException;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RestoredState;
import dev.portolan.control.store.state.StateFormatException;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;

/** The transfer of a whole state into or out of etcd, without a running node. */
public final class EtcdBackups {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private EtcdBackups() {}

    /**
     * Restores a backup into an unused prefix. Any number of nodes can start on it afterwards;
     * until then, they refuse the prefix.
     *
     * @param age the age of the backup, which determines how far the revision jumps; see {@link
     *     RestoredState}
     * @param federationId the fingerprint of the CA that the nodes must have
     * @return the initial state of the new cluster
     * @throws BackupException if the prefix is in use or etcd fails
     */
    public static FederationState restore(
            Backup backup, Duration age, EtcdOptions options, String federationId) {
        FederationState state = RestoredState.from(backup.state(), age);
        Instant now = backup.metadata().takenAt().plus(age);
        EtcdKeys keys = new EtcdKeys(options.prefix());
        if (use(
                        options,
                        etcd ->
                                EtcdIdentity.create(
                                        etcd,
                                        keys,
                                        backup.metadata().cluster(),
                                        Optional.of(federationId),
                                        state,
                                        now))
                .isEmpty()) {
            throw new BackupException(
                    ("the etcd prefix %s is not empty: a restore starts a new control cluster."
                         + " Choose another prefix, or stop all nodes and run etcdctl del --prefix"
                         + " %s")
                            .formatted(keys.prefix(), keys.root()));
        }
        return state;
    }

    /**
     * Builds a backup of every write acknowledged so far. Writes nothing, and nodes may be running.
     *
     * @throws BackupException if the prefix holds no usable state or etcd fails
     */
    public static Backup read(EtcdOptions options, InstantSource clock) {
        EtcdKeys keys = new EtcdKeys(options.prefix());
        return use(
                options,
                etcd -> {
                    Instant takenAt = clock.instant();
                    EtcdIdentity identity =
                            EtcdIdentity.read(etcd, keys)
                                    .orElseThrow(() ->
                                            new BackupException(
                                                    "the etcd prefix "
                                                            + keys.prefix()
                                                            + " holds no federation: check"
                                                            + " control.etcd"));
                    LoadedLog loaded = LoadedLog.read(etcd, keys);
                    LogIndex index = new LogIndex(loaded.cursor().position().index());
                    FederationState state = loaded.state();
                    return new Backup(
                            new BackupMetadata(
                                    identity.cluster(),
                                    takenAt,
                                    true,
                                    index,
                                    index,
                                    state.revision(),
                                    state.size()),
                            state);
                });
    }

    private static <T> T use(EtcdOptions options, Function<EtcdConnection, T> action) {
        try {
            return new EtcdEndpoints(options, TIMEOUT)
                    .connectPatiently(etcd -> {
                        try (etcd) {
                            return action.apply(etcd);
                        }
                    });
        } catch (IllegalStateException | StateFormatException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        }
    }
}
