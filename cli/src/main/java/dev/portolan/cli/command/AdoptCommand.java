package dev.portolan.cli.command;

import dev.portolan.cli.adopt.AdoptionPlan;
import dev.portolan.cli.adopt.NamespaceAdoption;
import dev.portolan.cli.adopt.NamespaceSurvey;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Namespace;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** {@code portolan adopt NAMESPACE --from MEMBER}: takes over a running namespace in place. */
@Command(
        name = "adopt",
        description =
                "Turns the objects that run in a member's namespace into templates, and takes them"
                        + " over without restarting a pod. After an interruption, run it again.")
public final class AdoptCommand implements Callable<Integer> {
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;
    @Mixin private ControlAccessOptions server;
    @Mixin private MemberAccessOptions access;

    @Parameters(paramLabel = "NAMESPACE", description = "The namespace in the member.")
    private String namespaceName;

    @Option(
            names = "--from",
            required = true,
            paramLabel = "MEMBER",
            description = "The member cluster in which the namespace runs.")
    private ClusterName from;

    @Option(
            names = "--dry-run",
            description = "Lists what would be adopted and skipped, and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "The time to wait for each step (default: ${DEFAULT-VALUE}).")
    private int timeoutSeconds = 120;

    @Override
    public Integer call() throws InterruptedException {
        Namespace namespace = namespace();
        try (var control = server.connect()) {
            var registry = new MemberRegistry(control);
            MemberCluster member = registry.require(from);
            try (ClusterClient cluster = access.open(registry, member)) {
                AdoptionPlan plan = new NamespaceSurvey(control, cluster, member, namespace).run();
                var adoption =
                        new NamespaceAdoption(
                                control,
                                cluster,
                                from,
                                namespace,
                                Duration.ofSeconds(timeoutSeconds),
                                output::progress);
                if (!dryRun && !(plan.adopted().isEmpty() && plan.unfinished().isEmpty())) {
                    change.beginSteps("run the same command again");
                    if (adoption.createNamespace()) {
                        // The control cluster can check templates only in a namespace that exists.
                        plan = new NamespaceSurvey(control, cluster, member, namespace).run();
                    }
                    adoption.run(plan);
                }
                print(plan, namespace);
            }
        }
        return 0;
    }

    private Namespace namespace() {
        if (!namespaceName.matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")) {
            throw new ClientException(
                    "NAMESPACE: \"" + namespaceName + "\" is not the name of a namespace");
        }
        return Namespace.of(namespaceName);
    }

    private void print(AdoptionPlan plan, Namespace namespace) {
        List<String> adopted =
                Stream.concat(plan.adopted().stream(), plan.unfinished().stream())
                        .map(AdoptionPlan.Candidate::display)
                        .toList();
        List<String> releases =
                plan.helmReleases().stream()
                        .filter(_ -> !adopted.isEmpty())
                        .map(AdoptionPlan.Candidate::display)
                        .toList();
        List<List<String>> rows = new ArrayList<>();
        adopted.forEach(
                object -> rows.add(List.of(dryRun ? "would adopt" : "adopted", object, "")));
        releases.forEach(object ->
                rows.add(
                        List.of(
                                dryRun ? "would copy" : "copied",
                                object,
                                "from now on, run helm against the control cluster")));
        plan.skipped()
                .forEach(skipped ->
                        rows.add(List.of("skipped", skipped.object(), skipped.reason())));
        String policy = NamespaceAdoption.policyName(namespace, from);
        String summary =
                adopted.isEmpty()
                        ? "nothing to adopt in namespace " + namespace + " of " + from
                        : dryRun
                                ? "dry run: nothing was changed"
                                : policy
                                        + " places these objects, with onDelete: Keep; edit it to"
                                        + " add members";
        output.print(
                Map.of(
                        "dryRun",
                        dryRun,
                        "policy",
                        policy,
                        "adopted",
                        adopted,
                        "helmReleases",
                        releases,
                        "skipped",
                        plan.skipped()),
                (rows.isEmpty() ? "" : ExplainReport.table(rows)) + summary);
    }
}
