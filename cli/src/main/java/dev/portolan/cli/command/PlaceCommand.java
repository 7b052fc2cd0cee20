package dev.portolan.cli.command;

import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlacementDecision;
import dev.portolan.cli.client.InputFile;
import dev.portolan.cli.client.PlacementClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.cli.report.DecisionDetails;
import dev.portolan.cli.report.ExplainReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.Callable;

/**
 * {@code portolan place -f FILE [--dry-run]}: submits a manifest to the gRPC placement API and
 * prints the decision.
 */
@Command(
        name = "place",
        description = "Schedules one manifest through the gRPC API and prints the decision.")
public final class PlaceCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;

    @Mixin private ScoreDetailsOption scores;

    @Option(
            names = {"-f", "--filename"},
            paramLabel = "FILE",
            required = true,
            description = "A YAML or JSON manifest with one object.")
    private Path file;

    @Option(names = "--dry-run", description = "Prints the decision without storing anything.")
    private boolean dryRun;

    @Mixin private ControlAccessOptions server;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PlaceRequest request =
                PlaceRequest.newBuilder()
                        .setManifest(InputFile.read(file))
                        .setDryRun(dryRun)
                        .setAllVerdicts(true)
                        .build();
        UserKubeconfig config = server.kubeconfig();
        try (PlacementClient client = new PlacementClient(config, server.grpcPort())) {
            if (!dryRun) {
                change.begin("run `kubectl get -f " + file + "`");
            }
            print(client.place(request).getDecision());
        }
        return 0;
    }

    private void print(PlacementDecision decision) throws IOException {
        DecisionDetails details = DecisionDetails.of(decision);
        String title =
                "%s/%s %s"
                        .formatted(
                                decision.getWorkload().getKind().toLowerCase(Locale.ROOT),
                                decision.getWorkload().getName(),
                                dryRun ? "would be placed on" : "is placed on");
        output.print(
                ProtoJson.of(decision),
                ExplainReport.header(
                                title,
                                details.clusters(),
                                decision.getReason(),
                                decision.getPolicy(),
                                details.basedOn())
                        + "\n"
                        + scores.table().format(details.verdicts()));
    }
}
