package dev.portolan.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.ManifestFiles;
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
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** {@code portolan diff -f FILE}: shows what applying manifests would change in each member. */
@Command(
        name = "diff",
        description = {
            "Shows what applying manifests would change in each member. Changes nothing.",
            "Exits with 0 if no member would change, 1 if one would, and a higher code after an"
                    + " error."
        })
public final class DiffCommand implements Callable<Integer> {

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
        ManifestFiles.read(files, recursive).forEach(manifest -> items.add(manifest.node()));
        return list;
    }
}
