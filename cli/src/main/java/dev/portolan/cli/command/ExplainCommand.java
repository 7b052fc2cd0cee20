package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.cli.report.DecisionDetails;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadRef;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

/** {@code portolan explain KIND/NAME}: explains the scheduler's decision for a workload. */
@Command(
        name = "explain",
        description =
                "Shows where a workload is placed, with each cluster's scores or the reason it was"
                        + " rejected.")
public final class ExplainCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private ScoreDetailsOption scores;
    @Mixin private OutputOptions output;

    @Mixin private WorkloadArgument workload;

    @Mixin private ControlAccessOptions server;

    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            description =
                    "Explains the decision in effect at this revision (default: the current one). A"
                            + " decision takes effect after the revision that it is based on.")
    private long revision;

    /**
     * The result of the command.
     *
     * @param original the decision as it was made, with every cluster's scores
     * @param current the decision that the scheduler would make now
     */
    record Explanation(
            Placement.Spec spec,
            Placement.Status status,
            Optional<DecisionDetails> original,
            Optional<DecisionDetails> current) {}

    @Override
    public Integer call() throws InterruptedException {
        UserKubeconfig config = server.kubeconfig();
        try (ControlClient client = new ControlClient(config)) {
            Placement placement = findPlacement(client, workload.resolve(client));
            Explanation found = explain(config, placement);
            output.print(
                    found,
                    ExplainReport.of(placement, found.original(), found.current(), scores.table()));
            return 0;
        }
    }

    /** Lists by name, because the Placement of a cluster-scoped object has no path of its own. */
    private Placement findPlacement(ControlClient client, WorkloadRef ref) {
        String path =
                ControlClient.path(ResourceType.PLACEMENTS, ref.namespace(), "")
                        + "?fieldSelector="
                        + URLEncoder.encode(
                                "metadata.name=" + ref.placementName(), StandardCharsets.UTF_8)
                        + (revision == 0
                                ? ""
                                : "&resourceVersionMatch=Exact&resourceVersion=" + revision);
        return client.list(path).stream()
                .filter(document -> document.namespace().equals(ref.namespace()))
                .findFirst()
                .map(Placement::read)
                .orElseThrow(() ->
                        new ClientException(
                                revision == 0
                                        ? notFoundMessage(client, ref)
                                        : workload + " was not placed at revision " + revision));
    }

    /**
     * Fetches the decisions. If the gRPC API cannot supply every cluster's scores, falls back to
     * those stored in the Placement.
     */
    private Explanation explain(UserKubeconfig config, Placement placement)
            throws InterruptedException {
        try (GrpcCaller client = new GrpcCaller(config, server.grpcPort())) {
            Optional<DecisionDetails> original =
                    DecisionDetails.fetchOriginal(client, placement, new Revision(revision));
            if (original.isEmpty()) {
                printPartialReportNote(
                        placement.status().refusals().containsKey(PlacementVerdict.NOT_ITS_TURN)
                                ? "the line of waiting Jobs has no history"
                                : "the retained history no longer includes revision "
                                        + placement.spec().basedOn());
            }
            Optional<DecisionDetails> current =
                    revision == 0
                            ? Optional.of(DecisionDetails.dryRun(client, placement))
                            : Optional.empty();
            return new Explanation(placement.spec(), placement.status(), original, current);
        } catch (ClientException e) {
            printPartialReportNote(e.getMessage());
            return new Explanation(
                    placement.spec(), placement.status(), Optional.empty(), Optional.empty());
        }
    }

    private void printPartialReportNote(@Nullable String cause) {
        spec.commandLine()
                .getErr()
                .println("note: only the top-ranked clusters are shown: " + cause);
    }

    private String notFoundMessage(ControlClient client, WorkloadRef ref) {
        Namespace workloadNamespace = ref.namespace();
        String cause =
                Set.of("Job", "Pod").contains(ref.kind())
                        ? ": it has finished, does not exist, or no policy selects it"
                        : ": it does not exist or no policy selects it";
        if (workloadNamespace.isNone()) {
            return workload + " has no placement" + cause;
        }
        List<Document> placements = client.list(ResourceType.PLACEMENTS, workloadNamespace);
        String hint =
                placements.isEmpty()
                        ? "this namespace has no placements"
                        : "placed workloads: "
                                + String.join(
                                        ", ",
                                        placements.stream()
                                                .map(ExplainCommand::workloadName)
                                                .toList());
        return workload
                + " has no placement in namespace "
                + workloadNamespace
                + cause
                + "; "
                + hint;
    }

    private static String workloadName(Document placement) {
        return placement.text("spec", "workload", "kind").toLowerCase(Locale.ROOT)
                + "/"
                + placement.text("spec", "workload", "name");
    }
}
