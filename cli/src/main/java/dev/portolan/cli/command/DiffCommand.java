package dev.portolan.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.InputFile;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.cli.report.DiffReport;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.propagation.diff.FleetDiff;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code portolan diff -f FILE}: shows what applying manifests would change in each member. */
@Command(
        name = "diff",
        description = {
            "Shows what applying manifests would change in each member. Changes nothing.",
            "Exits with 0 if no member would change, 1 if one would, and a higher code after an"
                    + " error."
        })
public final class DiffCommand implements Callable<Integer> {
    private static final Path STANDARD_INPUT = Path.of("-");

    @Mixin private OutputOptions output;

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            required = true,
            description =
                    "A file with templates or policies, a directory of such files, or - for"
                            + " standard input. Repeatable.")
    private List<Path> files;

    @Option(
            names = {"-R", "--recursive"},
            description = "Also reads the subdirectories of a directory.")
    private boolean recursive;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description =
                    "The namespace of manifests that name none (default: from the kubeconfig"
                            + " context).")
    private String namespace = "";

    @Option(
            names = "--field-manager",
            paramLabel = "NAME",
            description =
                    "The field manager that would apply the manifests (default: ${DEFAULT-VALUE}).")
    private String fieldManager = "kubectl";

    @Mixin private ControlAccessOptions server;

    @Override
    public Integer call() throws IOException {
        ObjectNode body = readManifests();
        UserKubeconfig config = server.kubeconfig();
        String path =
                "%s?namespace=%s&fieldManager=%s"
                        .formatted(
                                FleetDiff.PATH,
                                URLEncoder.encode(
                                        namespace.isEmpty() ? config.namespace() : namespace,
                                        UTF_8),
                                URLEncoder.encode(fieldManager, UTF_8));
        try (var client = new ControlClient(config)) {
            ControlClient.Answer answer = client.send("POST", path, Document.wrap(body));
            FleetDiff diff = ControlClient.require(answer, "diff").body().read(FleetDiff.class);
            output.print(diff, DiffReport.format(diff));
            return (diff.hasChanges() ? ExitCode.FAILURE : ExitCode.SUCCESS).value();
        }
    }

    private ObjectNode readManifests() throws IOException {
        ObjectNode list = Json.mapper().createObjectNode();
        ArrayNode items = list.putArray("items");
        for (Path argument : files) {
            for (Path file : manifestFiles(argument)) {
                String text =
                        InputFile.read(file.equals(STANDARD_INPUT) ? Path.of("/dev/stdin") : file);
                for (Document manifest : KubectlApply.read(file.toString(), text)) {
                    items.addAll(
                            manifest.kind().endsWith("List") && manifest.has("items")
                                    ? manifest.items("items")
                                    : List.of(manifest.node()));
                }
            }
        }
        if (items.isEmpty()) {
            throw new ClientException("found no manifest in " + files);
        }
        return list;
    }

    /** Returns the files of a directory that kubectl would read, in its order. */
    private List<Path> manifestFiles(Path argument) throws IOException {
        if (!Files.isDirectory(argument)) {
            return List.of(argument);
        }
        try (Stream<Path> found = Files.walk(argument, recursive ? Integer.MAX_VALUE : 1)) {
            return found.filter(file ->
                            Files.isRegularFile(file)
                                    && file.toString().matches(".*\\.(ya?ml|json)"))
                    .sorted()
                    .toList();
        }
    }
}
