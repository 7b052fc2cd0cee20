package dev.portolan.api.admission;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.kube.protocol.StatusCause;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.ReservationTotals;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;

import java.util.ArrayList;
import java.util.List;

/**
 * An admission check that denies a pod template change if the workload's placed replicas would then
 * exceed a PlacementQuota. Such a quota limits the resources that a namespace reserves, in total or
 * per member cluster. The scheduler can hold back new replicas, but it does not remove running ones
 * to enforce a quota, so this case must be caught at admission.
 */
final class QuotaGrowthCheck implements AdmissionCheck {
    private static final String CONTAINERS_FIELD = "spec.template.spec.containers";

    @Override
    public Review review(Input input) {
        JsonNode podSpec = input.object().at("spec", "template", "spec");
        JsonNode oldPodSpec =
                input.oldObject().map(old -> old.at("spec", "template", "spec")).orElse(podSpec);
        if (podSpec.equals(oldPodSpec) || !podSpec.has("containers")) {
            return Review.ALLOWED;
        }
        Namespace namespace = input.object().namespace();
        List<Document> quotas = input.objectLister().list(ResourceType.PLACEMENT_QUOTAS, namespace);
        if (quotas.isEmpty()) {
            return Review.ALLOWED;
        }
        ResourceVector newRequest;
        try {
            newRequest = PodRequest.of(podSpec);
        } catch (DocumentException e) {
            return Review.denied(
                    StatusCause.invalid(
                            CONTAINERS_FIELD,
                            "cannot be counted against the namespace's quotas: " + e.getMessage()));
        }
        try {
            return hasRequest(oldPodSpec, newRequest)
                    ? Review.ALLOWED
                    : new Review(quotaViolations(input, quotas, newRequest), List.of());
        } catch (ArithmeticException e) {
            return Review.denied(
                    StatusCause.invalid(
                            CONTAINERS_FIELD,
                            "the requests are too large to count against the namespace's quotas"));
        } catch (DocumentException | IllegalArgumentException e) {
            return Review.denied(
                    StatusCause.forbidden(
                            CONTAINERS_FIELD,
                            "the namespace's quotas cannot be checked until an administrator"
                                    + " repairs an unreadable PlacementQuota, Placement or"
                                    + " MemberCluster: "
                                    + e.getMessage()));
        }
    }

    private static boolean hasRequest(JsonNode podSpec, ResourceVector request) {
        try {
            return PodRequest.of(podSpec).equals(request);
        } catch (DocumentException e) {
            return false; // The repair of an unreadable template is checked like any other change.
        }
    }

    /**
     * Recomputes the usage of the placed replicas with the new per-pod request. A limit is violated
     * only if the workload's usage of that resource grows, so a workload that is over quota can
     * still shrink.
     */
    private static List<StatusCause> quotaViolations(
            Input input, List<Document> quotas, ResourceVector newRequest) {
        ReservationTotals namespaceUsage = new ReservationTotals();
        ReservationTotals currentUsage = new ReservationTotals();
        ReservationTotals updatedUsage = new ReservationTotals();
        for (Document document :
                input.objectLister().list(ResourceType.PLACEMENTS, input.object().namespace())) {
            Placement placement = Placement.read(document);
            namespaceUsage.add(placement);
            if (belongsTo(placement, input.object())) {
                currentUsage.add(placement);
                updatedUsage.add(placement, newRequest);
            }
        }
        List<MemberCluster> members =
                input.objectLister().list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                        .map(MemberCluster::read)
                        .toList();
        List<StatusCause> causes = new ArrayList<>();
        for (Document quota : quotas) {
            for (QuotaLimit limit :
                    PlacementQuota.read(quota)
                            .limits(members, namespaceUsage.reserved(), currentUsage.reserved())) {
                ResourceVector requested =
                        limit.cluster().map(updatedUsage::onCluster).orElseGet(updatedUsage::total);
                if (requested.amount(limit.hard().resource()) > limit.usedByPlacement()
                        && !limit.admits(requested)) {
                    causes.add(
                            StatusCause.forbidden(
                                    CONTAINERS_FIELD,
                                    limit.rejectionMessage(requested)
                                            + " by the "
                                            + requested.pods()
                                            + " running replicas"));
                }
            }
        }
        return causes;
    }

    private static boolean belongsTo(Placement placement, Document workload) {
        return placement.spec().workload().kind().equals(workload.kind())
                && placement.spec().workload().name().equals(workload.name());
    }
}
