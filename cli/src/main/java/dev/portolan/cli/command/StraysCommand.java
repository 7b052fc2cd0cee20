package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code portolan strays}: lists or deletes the copies that no recorded cause removes. */
@Command(
        name = "strays",
        description =
                "Lists or deletes the copies that nothing places in their member, and that no"
                        + " recorded cause removes. To adopt them, run take-over.")
public final class StraysCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;
    @Mixin private Confirmation confirmation;

    @Parameters(
            paramLabel = "OBJECT",
            description =
                    "An object as the list shows it, such as 'deployments.apps shop/web' (default:"
                            + " all).")
    private List<String> objects = new ArrayList<>();

    @Option(
            names = "--member",
            paramLabel = "MEMBER",
            description = "Selects only the strays in this member.")
    private Optional<ClusterName> member = Optional.empty();

    @Option(
            names = "--delete",
            description =
                    "Deletes the strays. A claim, a volume or a copy that has a template is deleted"
                            + " only if you name it.")
    private boolean delete;

    /** One copy. The component names are the fields of the JSON format. */
    record Stray(ClusterName member, TemplateRef template, boolean hasTemplate) {
        String object() {
            return template.key().toString();
        }
    }

    @Override
    public Integer call() throws IOException {
        try (ControlClient control = server.connect()) {
            if (new ControlStateClient(control).readIfAllowed().isStale()) {
                throw new ClientException(
                        "the list of strays is outdated until you resume; `portolan resume"
                                + " --dry-run` shows them as LeaveAlone");
            }
            List<Stray> strays = select(new MemberRegistry(control));
            if (strays.isEmpty() || !delete) {
                output.print(
                        Map.of("strays", strays),
                        strays.isEmpty() ? "no stray copies" : table(strays));
                return 0;
            }
            return delete(strays, control);
        }
    }

    private List<Stray> select(MemberRegistry registry) {
        List<Stray> strays = new ArrayList<>();
        for (MemberCluster cluster :
                member.map(registry::require).map(List::of).orElseGet(registry::members)) {
            cluster.status()
                    .strays()
                    .forEach(copy ->
                            strays.add(
                                    new Stray(
                                            cluster.name(), copy.template(), copy.hasTemplate())));
            if (cluster.status().strays().size() == MemberCluster.Status.MAX_STRAYS) {
                output.progress(
                        cluster.name()
                                + " may have more strays; it lists them as you adopt or delete"
                                + " these");
            }
        }
        for (String object : objects) {
            if (strays.stream().noneMatch(stray -> stray.object().equals(object))) {
                throw new ClientException(
                        "'"
                                + object
                                + "' is no stray; quote a name from the column OBJECT of `portolan"
                                + " strays`");
            }
        }
        return strays.stream()
                .filter(stray -> objects.isEmpty() || objects.contains(stray.object()))
                .toList();
    }

    private int delete(List<Stray> selected, ControlClient control) throws IOException {
        List<Stray> strays =
                selected.stream()
                        .filter(stray ->
                                !objects.isEmpty()
                                        || !(stray.hasTemplate()
                                                || stray.template().key().type().holdsData()))
                        .toList();
        if (strays.size() < selected.size()) {
            output.progress(
                    "Claims, volumes and copies that have a template stay, unless you name them.");
        }
        output.progress("To be deleted:\n" + table(strays));
        confirmation.require(output);
        change.beginSteps("run the same command again");
        for (Stray stray : strays) {
            Removal removal =
                    Removal.of(stray.template())
                            .with(
                                    List.of(stray.member()),
                                    RemovalCause.Reason.Requested.of(stray.template()));
            ControlClient.require(
                    control.upsert(
                            "PATCH",
                            ControlClient.path(ResourceType.REMOVALS, Namespace.NONE, ""),
                            removal.toDocument(),
                            ""),
                    "the deletion of " + stray.object());
        }
        output.print(
                Map.of("deleted", strays),
                "recorded the deletion of " + MessageText.count(strays.size(), "copy", "copies"));
        return 0;
    }

    private static String table(List<Stray> strays) {
        return ExplainReport.table(
                Stream.concat(
                                Stream.of(List.of("MEMBER", "OBJECT", "TEMPLATE")),
                                strays.stream()
                                        .map(stray ->
                                                List.of(
                                                        stray.member().value(),
                                                        stray.object(),
                                                        stray.hasTemplate()
                                                                ? "not placed there"
                                                                : "none")))
                        .toList());
    }
}
