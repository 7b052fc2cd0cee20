package dev.portolan.daemon.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.config.PortolanConfig;
import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.control.engines.BackupRestorer;
import dev.portolan.control.engines.etcd.EtcdBackups;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.encryption.SecretCipher;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.daemon.node.ControlNodeLayout;
import dev.portolan.daemon.node.ControlWiring;
import dev.portolan.daemon.node.DataDirectory;
import dev.portolan.daemon.node.EncryptionKeyFile;
import dev.portolan.daemon.node.PkiDirectory;
import dev.portolan.model.resource.Namespace;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * {@code portolan backup restore FILE}: initializes the first node of a new control cluster from a
 * backup.
 */
@Command(
        name = "restore",
        description =
                "Restores a backup as a new control cluster, on the engine that the settings"
                        + " select. Run it before you start the first node.")
final class RestoreCommand implements Callable<Integer> {
    @ParentCommand private BackupCommand backup;
    @Mixin private SettingsOptions settings;

    @Parameters(paramLabel = "FILE", description = "The backup file, or - for the standard input.")
    private Path file;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The data directory to restore into. Same as --set node.dataDir=DIR.")
    private Optional<Path> dataDir = Optional.empty();

    @Option(
            names = "--revocations-from",
            paramLabel = "NEWER",
            description =
                    "A backup of the federation's latest state. The certificates that are revoked"
                            + " in it stay revoked.")
    private Optional<Path> revocationsFrom = Optional.empty();

    @Option(
            names = "--accept-lost-revocations",
            description =
                    "Restores without --revocations-from. Certificates that were revoked after the"
                            + " backup work again.")
    private boolean acceptsLostRevocations;

    @Override
    public Integer call() throws IOException {
        PortolanConfig config =
                settings.read(
                        dataDir.map(path -> Map.of("node.dataDir", path.toString()))
                                .orElseGet(Map::of));
        Backup contents = readBackup();
        var cipher = new SecretCipher(Optional.of(EncryptionKeyFile.of(config)));
        cipher.requireReadable(
                SecretCipher.listSecrets(type -> contents.state().list(type, Namespace.NONE)));
        Duration age = Duration.between(contents.metadata().takenAt(), Instant.now());
        Backup merged = withLaterRevocations(contents, cipher);
        RestoreReport.expiredCredentials(merged.state(), cipher, Instant.now())
                .forEach(backup::warn);
        FederationState state = restore(merged, age, config);
        backup.print(
                RestoreReport.text(contents.metadata(), state, config),
                RestoreReport.json(contents.metadata(), state, config));
        return 0;
    }

    private Backup withLaterRevocations(Backup contents, SecretCipher cipher) {
        if (revocationsFrom.isPresent()) {
            return new LaterRevocations(BackupFile.read(revocationsFrom.get()), cipher)
                    .addTo(contents);
        }
        if (!acceptsLostRevocations) {
            throw new ClientException(
                    "a certificate that was revoked after "
                            + contents.metadata().takenAt()
                            + " would work again. Back up what is left of the old cluster, and name"
                            + " that file in --revocations-from. If nothing is left, or nothing was"
                            + " revoked or rotated since, add --accept-lost-revocations");
        }
        return contents;
    }

    /**
     * Reads the backup. The standard input goes through a temporary file, because the format's
     * trailer is read first.
     */
    private Backup readBackup() throws IOException {
        if (!file.toString().equals("-")) {
            return BackupFile.read(file);
        }
        Path copy = Files.createTempFile("standard-input-", "");
        try {
            try (OutputStream out = Files.newOutputStream(copy)) {
                System.in.transferTo(out);
            }
            return BackupFile.read(copy);
        } finally {
            Files.delete(copy);
        }
    }

    private static FederationState restore(Backup backup, Duration age, PortolanConfig config)
            throws IOException {
        ControlNodeLayout layout = ControlNodeLayout.of(config);
        FederationState state =
                switch (config.control().engine()) {
                    case EMBEDDED ->
                            BackupRestorer.restore(
                                    backup,
                                    age,
                                    layout.directory(),
                                    layout.ownAddress(),
                                    new SecureRandom());
                    case ATOMIX -> BackupRestorer.restoreToAtomix(backup, layout.directory());
                    case ETCD -> restoreToEtcd(backup, age, config);
                };
        if (config.control().etcd().isEmpty()) {
            DataDirectory.record(config);
        }
        return state;
    }

    /** Checks that a node could start with these settings, and then writes to etcd only. */
    private static FederationState restoreToEtcd(Backup backup, Duration age, PortolanConfig config)
            throws IOException {
        if (DataDirectory.holdsOtherEngine(config.node().dataDir(), Engine.ETCD)) {
            throw new ClientException(
                    ControlNodeLayout.of(config).directory()
                            + " is not empty: it holds the state of another engine. Stop the node,"
                            + " and move this directory away");
        }
        DataDirectory.check(config);
        return EtcdBackups.restore(
                backup,
                age,
                ControlWiring.etcd(config),
                PkiDirectory.fingerprint(config).orElseThrow());
    }
}
