package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.cli.client.BackupClient;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.InputFile;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.cli.command.ControlAccessOptions;
import dev.portolan.cli.command.OutputOptions;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.OfflineBackup;
import dev.portolan.control.engines.etcd.EtcdBackups;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.daemon.node.ControlNodeLayout;
import dev.portolan.daemon.node.ControlWiring;
import dev.portolan.daemon.node.DataDirectory;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * {@code portolan backup}: creates, verifies and restores backups of the control cluster's state.
 */
@Command(
        name = "backup",
        description = "Creates, verifies and restores backups of the control cluster.",
        subcommands = {
            BackupCommand.Create.class,
            BackupCommand.Verify.class,
            DownloadCommand.class,
            RestoreCommand.class
        })
public final class BackupCommand {
    @Mixin private OutputOptions output;

    void warn(String line) {
        output.printProblems(line);
    }

    /** Prints the result of a subcommand. */
    void print(String text, JsonNode json) {
        output.print(json, text);
    }

    /** {@code portolan backup create FILE}. */
    @Command(
            name = "create",
            description =
                    "Saves the state of the running control cluster to a file, without blocking"
                            + " writes. With --data-dir, reads a stopped node's files instead.")
    static final class Create implements Callable<Integer> {
        @ParentCommand private BackupCommand backup;
        @Spec private CommandSpec spec;

        @Parameters(
                paramLabel = "FILE",
                description = "The backup file to create. It must not exist.")
        private Path file;

        @Mixin private ControlAccessOptions server;

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description =
                        "The data directory of a stopped node on the embedded engine. Use this if"
                                + " the cluster has lost its quorum.")
        private Optional<Path> dataDir = Optional.empty();

        @Option(
                names = "--from-etcd",
                paramLabel = "SETTINGS",
                description =
                        "The settings file of a node on the etcd engine. Reads the state from that"
                                + " etcd; no node has to run.")
        private Optional<Path> etcdSettings = Optional.empty();

        @Override
        public Integer call() throws IOException {
            if (dataDir.isPresent() && etcdSettings.isPresent()) {
                throw new ClientException("use either --data-dir or --from-etcd");
            }
            BackupMetadata label =
                    BackupFile.write(
                            file,
                            dataDir.isPresent()
                                    ? readStoppedNode(dataDir.get())::write
                                    : etcdSettings.isPresent()
                                            ? readEtcd(etcdSettings.get())::write
                                            : this::download);
            long bytes = Files.size(file);
            backup.print(
                    BackupReport.text(file, bytes, label), BackupReport.json(file, bytes, label));
            return 0;
        }

        private static Backup readEtcd(Path settings) throws IOException {
            PortolanConfig config =
                    SettingsOptions.validate(
                            new ConfigSources(
                                    settings.toString(),
                                    InputFile.read(settings),
                                    System.getenv(),
                                    Map.of()));
            if (config.control().etcd().isEmpty()) {
                throw new ClientException(
                        "--from-etcd needs settings with control.engine: etcd, but "
                                + settings
                                + " selects "
                                + config.control().engine());
            }
            return EtcdBackups.read(ControlWiring.etcd(config), InstantSource.system());
        }

        private Backup readStoppedNode(Path directory) throws IOException {
            if (DataDirectory.holdsOtherEngine(directory, PortolanConfig.Engine.EMBEDDED)) {
                throw new ClientException(
                        "--data-dir reads only the files of the embedded engine, and "
                                + directory
                                + " belongs to another: back up a running node, or use"
                                + " --from-etcd");
            }
            OfflineBackup.Recovered recovered =
                    OfflineBackup.read(ControlNodeLayout.raftDirectory(directory));
            recovered.damage().ifPresent(spec.commandLine().getErr()::println);
            return recovered.backup();
        }

        private void download(OutputStream target) throws IOException {
            UserKubeconfig config = server.kubeconfig();
            DownloadProgress progress =
                    new DownloadProgress(spec.commandLine().getErr(), System::nanoTime);
            try (BackupClient client = new BackupClient(config, server.grpcPort())) {
                client.write(target, progress);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ClientException("interrupted; no backup was written");
            }
        }
    }

    /** {@code portolan backup verify FILE}. */
    @Command(
            name = "verify",
            description = "Checks the integrity of a backup and summarises its contents.")
    static final class Verify implements Callable<Integer> {
        @ParentCommand private BackupCommand backup;

        @Parameters(paramLabel = "FILE", description = "The backup file.")
        private Path file;

        @Override
        public Integer call() throws IOException {
            Backup verified = BackupFile.read(file);
            long bytes = Files.size(file);
            backup.print(
                    BackupReport.text(file, bytes, verified),
                    BackupReport.json(file, bytes, verified));
            return 0;
        }
    }
}
