package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.InputFile;
import dev.portolan.cli.join.ManifestYaml;
import dev.portolan.compat.migrate.Finding;
import dev.portolan.compat.migrate.KubeFedMigration;
import dev.portolan.compat.migrate.Migration;
import dev.portolan.compat.migrate.MigrationException;
import dev.portolan.compat.migrate.karmada.KarmadaMigration;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code portolan migrate}: translates another federation's manifests without a cluster. */
@Command(
        name = "migrate",
        description = {
            "Translates the manifests of KubeFed or Karmada into Portolan's, and prints them for"
                    + " `kubectl apply -f -`. It contacts no cluster.",
            "Standard error lists, by file and line, what is lost or changes its meaning. The exit"
                    + " code is 1 if something is lost."
        })
public final class MigrateCommand implements Callable<Integer> {
    enum Source {
        KUBEFED,
        KARMADA
    }

    @Mixin private OutputOptions output;

    @Parameters(
            index = "0",
            paramLabel = "kubefed|karmada",
            description = "The system that the manifests were written for.")
    private Source source;

    @Parameters(
            index = "1",
            paramLabel = "DIR",
            description =
                    "The directory whose YAML and JSON files are read, with its subdirectories; or"
                            + " one file.")
    private Path directory;

    @Override
    public Integer call() throws IOException {
        Migration.Result result = migrate();
        output.printManifests(
                List.of(
                        new ManifestYaml(
                                "Apply this to Portolan's control cluster.", result.objects())));
        result.findings().forEach(finding -> output.printProblems(finding.toString()));
        long lost = result.count(Finding.Severity.LOST);
        output.printProblems(
                "objects: %d, lost: %d, changed: %d"
                        .formatted(
                                result.objects().size(),
                                lost,
                                result.count(Finding.Severity.CHANGED)));
        return (lost == 0 ? ExitCode.SUCCESS : ExitCode.FAILURE).value();
    }

    private Migration.Result migrate() throws IOException {
        try {
            return Migration.run(
                    directory,
                    InputFile::read,
                    switch (source) {
                        case KUBEFED -> KubeFedMigration::translate;
                        case KARMADA -> KarmadaMigration::translate;
                    });
        } catch (MigrationException e) {
            throw new ClientException(String.valueOf(e.getMessage()));
        }
    }
}
