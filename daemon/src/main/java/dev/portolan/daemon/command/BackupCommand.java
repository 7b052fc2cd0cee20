package dev.portolan.daemon.command;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.control.engines.OfflineBackup;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupFile;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.daemon.client.BackupClient;
import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.client.UserKubeconfig;
import dev.portolan.daemon.node.ControlNodeLayout;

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
            RestoreCommand.class
        })
public final class BackupCommand {
    @Mixin private OutputOptions output;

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
                        "The data directory of a stopped node. Use this if the cluster has lost its"
                                + " quorum.")
        private Optional<Path> dataDir = Optional.empty();

        @Override
        public Integer call() throws IOException {
            BackupMetadata label =
                    BackupFile.write(
                            file,
                            dataDir.isPresent()
                                    ? readStoppedNode(dataDir.get())::write
                                    : this::download);
            long bytes = Files.size(file);
            backup.print(
                    BackupReport.text(file, bytes, label), BackupReport.json(file, bytes, label));
            return 0;
        }

        private Backup readStoppedNode(Path directory) {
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
