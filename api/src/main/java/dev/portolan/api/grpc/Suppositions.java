package dev.portolan.api.grpc;

import dev.portolan.api.grpc.v1.PlaceBatchRequest;
import dev.portolan.api.grpc.v1.PlaceBatchResponse;
import dev.portolan.api.grpc.v1.WhatIfRequest;
import dev.portolan.api.grpc.v1.WhatIfResponse;
import dev.portolan.api.kube.verb.Target;
import dev.portolan.api.security.Identity;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;

/**
 * The WhatIf call and the dry run of PlaceBatch, which simulate scheduling without writing. Manifests pass the same checks as a real write. Thread-safe.
 */
final class Suppositions {
    private final WhatIf whatIf;
    private final Manifests manifests;

    Suppositions(WhatIf whatIf, Manifests manifests) {
        this.whatIf = whatIf;
        this.manifests = manifests;
    }

    /**
 * Returns the placements that would change. The user must already be authorized to list all placements.
 */
    WhatIfResponse suppose(WhatIfRequest request, Identity caller) {
        try {
            WhatIf.Outcome outcome =
                    whatIf.suppose(
                            request.getSuppositionsList().stream()
                                    .map(message ->
                                            Messages.supposition(
                                                    message,
                                                    manifest ->
                                                            Document.owning(
                                                                    Manifests.parse(manifest)),
                                                    manifest -> applied(manifest, caller)))
                                    .toList());
            return WhatIfResponse.newBuilder()
                    .addAllChanges(outcome.changes().stream().map(Messages::change).toList())
                    .setBasedOn(outcome.basedOn().value())
                    .build();
        } catch (IllegalArgumentException | DocumentException e) {
            throw new QueryException(QueryException.Reason.INVALID, String.valueOf(e.getMessage()));
        }
    }

    /**
 * Returns the placements that the manifests of a batch would get if applied together.
 */
    PlaceBatchResponse suppose(PlaceBatchRequest request, Identity caller) {
        List<WhatIf.Applied> objects =
                request.getManifestsList().stream()
                        .map(manifest -> applied(manifest, caller))
                        .toList();
        WhatIf.Outcome outcome = whatIf.suppose(List.copyOf(objects));
        PlaceBatchResponse.Builder response = PlaceBatchResponse.newBuilder().setCommitted(false);
        for (WhatIf.Applied object : objects) {
            WorkloadRef workload =
                    new WorkloadRef(
                            object.object().apiVersion(),
                            object.object().kind(),
                            object.key().namespace(),
                            object.key().name());
            response.addDecisions(
                    Messages.decision(
                            workload,
                            outcome.changes().stream()
                                    .filter(change -> change.workload().equals(workload))
                                    .findFirst()));
        }
        return response.build();
    }

    private WhatIf.Applied applied(String manifest, Identity caller) {
        Target target =
                manifests.target(Manifests.parse(manifest), caller, Manifests.MANAGER, true);
        return new WhatIf.Applied(
                target.key(), manifests.rehearse(Manifests.parse(manifest), caller));
    }
}
