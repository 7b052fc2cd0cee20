package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.ProtectedApplication;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** {@code portolan resume}: ends a pause, or previews that. */
@Command(
        name = "resume",
        description = "Lets a paused or restored control cluster change its members again.")
public final class ResumeCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;

    @Option(
            names = "--dry-run",
            description =
                    "Shows what would change, and what prevents a resume. Needs `patch` on"
                            + " controlstates.")
    private boolean dryRun;

    @Option(
            names = "--overrule",
            paramLabel = "MEMBER",
            split = ",",
            description =
                    "Resumes although this member does not answer, sees another leader, or objects"
                            + " otherwise.")
    private List<String> overrule = new ArrayList<>();

    @Override
    public Integer call() throws InterruptedException {
        try (ControlClient control = server.connect()) {
            var client = new ControlStateClient(control);
            if (dryRun) {
                printPreview(client);
                return 0;
            }
            change.begin("run `portolan status`");
            client.request(Map.of("paused", false, "overrule", overrule));
            ControlState state = client.read();
            blockers(state).forEach(output::progress);
            state = client.await(found -> !found.isStale() || found.spec().paused());
            if (state.isPaused()) {
                throw new ClientException(
                        "the control cluster stays paused: "
                                + String.join("; ", blockers(state))
                                + ". Fix that, or name each such member in --overrule");
            }
            output.print(state, "resumed\n");
            return 0;
        }
    }

    private void printPreview(ControlStateClient client) throws InterruptedException {
        ControlState state = client.read();
        if (state.isPaused()) {
            client.request(Map.of("preview", true));
            state = client.await(found -> !found.spec().preview());
        }
        List<String> waiting =
                client.control().list(ResourceType.PROTECTED_APPLICATIONS, Namespace.NONE).stream()
                        .map(ProtectedApplication::read)
                        .filter(found ->
                                found.status().hasReason(ProtectedApplication.Status.AWAITS_RESUME))
                        .map(found -> found.qualifiedName() + " " + found.status().reason())
                        .toList();
        String text =
                state.status().preview().map(ResumeCommand::changes).orElse("")
                        + section("It cannot resume yet", blockers(state))
                        + section("These applications may be down", waiting);
        output.print(
                state,
                state.cause()
                        .map(cause -> cause.describe() + "\n\n" + text)
                        .orElse("the control cluster is not paused\n"));
    }

    private static String changes(ControlState.Preview preview) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("ACTION", "OBJECT", "MEMBER")));
        preview.changes()
                .forEach(row ->
                        rows.add(List.of(row.action().name(), row.object(), row.member().value())));
        return preview.changes().isEmpty()
                ? "A resume changes nothing in the members that answer.\n"
                : ExplainReport.table(rows)
                        + (preview.omitted() > 0 ? "  and " + preview.omitted() + " more\n" : "");
    }

    private static List<String> blockers(ControlState state) {
        return state.blockers().stream().map(ControlState.Blocker::describe).toList();
    }

    private static String section(String title, List<String> lines) {
        return lines.isEmpty() ? "" : "\n" + title + ":\n  " + String.join("\n  ", lines) + "\n";
    }
}
