package dev.portolan.cli.command;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;

/** {@code portolan approve}: lets the removals proceed that wait for approval. */
@Command(
        name = "approve",
        description =
                "Approves the removals that an edit of a policy or a member has left waiting.")
public final class ApproveCommand implements Callable<Integer> {

    @Mixin private ControlAccessOptions server;
    @Mixin private OutputOptions output;
    @Mixin private ChangeTracker change;

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAMESPACE",
            description =
                    "Approve only for the PlacementPolicies of this namespace. Default: for all"
                            + " policies.")
    private String namespace = "";

    @Option(names = "--dry-run", description = "List the removals, and approve none.")
    private boolean dryRun;

    @Override
    public Integer call() {
        Namespace scope = Namespace.of(namespace);
        Map<String, PlacementHold.PendingRemoval> removals = new TreeMap<>();
        Map<ResourceKey, Revision> approvals = new TreeMap<>();
        try (ControlClient control = server.connect()) {
            for (Document stored : control.list(ResourceType.PLACEMENTS, scope)) {
                Placement placement = Placement.read(stored);
                if (placement.isHeld(PlacementHold.Reason.RemovalNeedsApproval)) {
                    var removal =
                            placement.status().hold().map(PlacementHold::removal).orElseThrow();
                    ResourceKey policy = PlacementPolicy.keyOf(removal.policy()).orElseThrow();
                    if (scope.isNone() || scope.equals(policy.namespace())) {
                        removals.put(
                                placement.workload()
                                        + (placement.namespace().isNone()
                                                ? ""
                                                : " in " + placement.namespace()),
                                removal);
                        approvals.merge(
                                policy,
                                removal.revision(),
                                BinaryOperator.maxBy(Revision::compareTo));
                    }
                }
            }
            if (!dryRun) {
                approvals.forEach((policy, revision) -> approve(control, policy, revision));
            }
        }
        var text = new StringBuilder();
        removals.forEach(
                (workload, removal) -> text.append(workload + ": " + removal.describe() + "\n"));
        text.append(dryRun ? "Would approve " : "Approved ")
                .append(MessageText.count(removals.size(), "removal"))
                .append(".\n");
        output.print(removals, text.toString());
        return 0;
    }

    private void approve(ControlClient control, ResourceKey policy, Revision revision) {
        change.beginSteps("run `portolan approve --dry-run`");
        Document patch =
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(
                                                PlacementHold.APPROVAL_ANNOTATION,
                                                revision.toString()));
        ControlClient.require(
                control.send(
                        "PATCH",
                        ControlClient.path(policy.type(), policy.namespace(), policy.name()),
                        patch),
                "annotating " + policy);
    }
}
