package dev.portolan.api.kube.view;

import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.kube.verb.DryRunResult;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberDryRun;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Asks the members that would get a template about its server-side dry run, and passes their
 * objections on as warnings.
 */
final class DryRunHandler {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final MemberDirectory members;
    private final Predicate<StoredObject> isPropagated;
    private final PlacementPreview preview;
    private final MemberDryRun dryRun;

    DryRunHandler(
            MemberDirectory members,
            Predicate<StoredObject> isPropagated,
            PlacementPreview preview,
            MemberDryRun dryRun) {
        this.members = members;
        this.isPropagated = isPropagated;
        this.preview = preview;
        this.dryRun = dryRun;
    }

    /** Runs a write, and adds the members' objections if it is a successful dry run. */
    ApiResponse write(ResourceRequest request, Supplier<ApiResponse> stored)
            throws InterruptedException {
        if (!request.request().query().containsKey("dryRun")
                || !request.subresource().isEmpty()
                || request.method().equals("DELETE")) {
            return stored.get();
        }
        DryRunResult result = DryRunResult.of(stored);
        Optional<StoredObject> template = result.object().filter(isPropagated);
        Map<ClusterName, Boolean> readiness = members.readiness();
        if (template.isEmpty()
                || readiness.isEmpty()
                || !(result.response() instanceof ApiResponse.Buffered response)) {
            return result.response();
        }
        try {
            return response.withWarnings(
                    objections(template.get().key(), template.get().content(), readiness));
        } catch (DocumentException | StoreException e) {
            return response.withWarnings(List.of("the members were not asked: " + e.getMessage()));
        }
    }

    private List<String> objections(
            ResourceKey key, Document template, Map<ClusterName, Boolean> readiness)
            throws InterruptedException {
        if (!(RequestCost.chargeElapsedTime(() -> preview.preview(template))
                instanceof PlacementPreview.Planned(Plan plan))) {
            return List.of();
        }
        Map<ClusterName, ClusterReplicas> shares =
                plan.clusters().stream()
                        .collect(Collectors.toMap(ClusterReplicas::cluster, share -> share));

        readiness.keySet().retainAll(shares.keySet());
        MemberFanOut<List<String>> replies =
                MemberFanOut.ask(
                        readiness,
                        TIMEOUT,
                        member ->
                                dryRun.objections(
                                        key, template, Objects.requireNonNull(shares.get(member))));
        List<String> warnings = new ArrayList<>();
        replies.answers()
                .forEach((member, objections) ->
                        objections.forEach(
                                objection -> warnings.add("member " + member + " " + objection)));
        replies.failures()
                .forEach(failure -> warnings.add("the dry run is incomplete: " + failure));
        return List.copyOf(warnings);
    }
}
