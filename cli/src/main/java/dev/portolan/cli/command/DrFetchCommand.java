package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.recovery.DivergenceFetcher;
import dev.portolan.cli.recovery.ProtectionReport;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.ProtectedApplication;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** {@code portolan dr fetch}: downloads the writes that a former primary has kept. */
@Command(
        name = "fetch",
        description =
                "Downloads the writes that a former primary or a restore has kept, as one tar file"
                        + " per volume group and epoch. Needs kubectl.")
final class DrFetchCommand implements Callable<Integer> {

    @Spec private CommandSpec spec;
    @ParentCommand private DrCommand dr;
    @Mixin private ApplicationSelection selection;

    @Option(
            names = "--member-kubeconfig",
            required = true,
            paramLabel = "FILE",
            description =
                    "A kubeconfig for the member that holds the writes. It must allow exec into the"
                            + " pods of portolan-system.")
    private Path memberKubeconfig;

    @Option(
            names = "--member-context",
            paramLabel = "NAME",
            description = "The context in that file (default: the current one).")
    private Optional<String> memberContext = Optional.empty();

    @Option(
            names = "--epoch",
            paramLabel = "EPOCH",
            description = "Downloads only the writes of this epoch (default: all on that member).")
    private Optional<Long> epoch = Optional.empty();

    @Option(
            names = "--output-dir",
            paramLabel = "DIR",
            description = "The directory for the files (default: the current one).")
    private Path directory = Path.of(".");

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<ProtectedApplication> applications;
        try (ControlClient control = dr.connect()) {
            applications = selection.require(control);
        }
        List<String> kubectl =
                new ArrayList<>(List.of("kubectl", "--kubeconfig=" + memberKubeconfig));
        memberContext.ifPresent(context -> kubectl.add("--context=" + context));
        var fetcher = new DivergenceFetcher(kubectl, Files.createDirectories(directory));
        OutputOptions output = dr.output();
        PrintWriter err = spec.commandLine().getErr();
        List<String> files = new ArrayList<>();
        for (ProtectedApplication application : applications) {
            for (Divergence.Located kept : application.status().divergences()) {
                if (kept.isInClaims()) {
                    output.progress(
                            "skipped; export them with the storage's tools: "
                                    + ProtectionReport.describe(kept));
                } else if (epoch.orElse(kept.epoch().value()) == kept.epoch().value()) {
                    Optional<String> pod = fetcher.findAgent(kept);
                    output.progress(
                            (pod.isPresent()
                                            ? "fetching: "
                                            : "skipped, because the kubeconfig is for another"
                                                    + " member: ")
                                    + ProtectionReport.describe(kept));
                    if (pod.isPresent()) {
                        var progress =
                                new DownloadProgress(err::println, kept.bytes(), System::nanoTime);
                        files.add(fetcher.fetch(pod.get(), application, kept, progress).toString());
                        output.progress("wrote " + files.getLast());
                    }
                }
            }
        }
        if (files.isEmpty()) {
            throw new ClientException(
                    "that member reports no such writes; `portolan dr status` lists those that a"
                            + " former primary has kept");
        }
        output.print(Map.of("files", files), "");
        return 0;
    }
}
