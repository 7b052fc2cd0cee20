package dev.portolan.control.engines.etcd;

import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupException;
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
        String cluster = backup.metadata().cluster();
        Optional<String> authority = Optional.of(federationId);
        Optional<EtcdIdentity> created =
                use(
                        options,
                        etcd -> EtcdIdentity.create(etcd, keys, cluster, authority, state, now));
        if (created.isEmpty()) {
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
        return use(options, etcd -> read(etcd, keys, clock.instant()));
    }

    private static Backup read(EtcdConnection etcd, EtcdKeys keys, Instant takenAt) {
        Optional<EtcdIdentity> identity = EtcdIdentity.read(etcd, keys);
        if (identity.isEmpty()) {
            throw new BackupException(
                    "the etcd prefix %s holds no federation: check control.etcd"
                            .formatted(keys.prefix()));
        }
        LoadedLog loaded = LoadedLog.read(etcd, keys);
        LogIndex index = new LogIndex(loaded.cursor().position().index());
        return Backup.complete(identity.get().cluster(), takenAt, index, loaded.state());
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
