package dev.portolan.api.admission;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Reservations;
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
 * An admission check that denies a pod template change if the workload's placed replicas would then exceed a PlacementQuota. The scheduler can hold back new replicas, but it does not remove running ones to enforce a quota, so this case must be caught at admission.
 */
final class QuotaGrowth implements Admission {
    private static final String FIELD = "spec.template.spec.containers";

    @Override
    public Review review(Input input) {
        JsonNode pods = input.object().at("spec", "template", "spec");
        JsonNode before = input.old().map(old -> old.at("spec", "template", "spec")).orElse(pods);
        if (pods.equals(before) || !pods.has("containers")) {
            return Review.CLEAN;
        }
        Namespace namespace = input.object().namespace();
        List<Document> quotas = input.others().list(ResourceType.PLACEMENT_QUOTAS, namespace);
        if (quotas.isEmpty()) {
            return Review.CLEAN;
        }
        ResourceVector asked;
        try {
            asked = PodRequest.of(pods);
        } catch (DocumentException e) {
            return Review.refused(
                    Cause.invalid(
                            FIELD,
                            "cannot be counted against the namespace's quotas: " + e.getMessage()));
        }
        try {
            return asked.equals(PodRequest.of(before))
                    ? Review.CLEAN
                    : new Review(refusals(input, quotas, asked), List.of());
        } catch (ArithmeticException e) {
            return Review.refused(
                    Cause.invalid(
                            FIELD,
                            "the requests are too large to count against the namespace's quotas"));
        } catch (DocumentException | IllegalArgumentException e) {
            // Other checks and controllers report unreadable objects.
            return Review.CLEAN;
        }
    }

    private static List<Cause> refusals(Input input, List<Document> quotas, ResourceVector asked) {
        Reservations all = new Reservations();
        Reservations own = new Reservations();
        Reservations next = new Reservations();
        for (Document document :
                input.others().list(ResourceType.PLACEMENTS, input.object().namespace())) {
            Placement placement = Placement.read(document);
            all.add(placement);
            if (isOf(placement, input.object())) {
                own.add(placement);
                next.add(placement, asked);
            }
        }
        List<MemberCluster> members =
                input.others().list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                        .map(MemberCluster::read)
                        .toList();
        List<Cause> causes = new ArrayList<>();
        for (Document quota : quotas) {
            for (QuotaLimit limit :
                    PlacementQuota.read(quota).limits(members, all.reserved(), own.reserved())) {
                ResourceVector wanted = limit.cluster().map(next::on).orElseGet(next::inAll);
                if (wanted.amount(limit.hard().resource()) > limit.own() && !limit.admits(wanted)) {
                    causes.add(
                            Cause.forbidden(
                                    FIELD,
                                    limit.refusal(wanted) + " by the " + wanted.pods() + " running replicas"));
                }
            }
        }
        return causes;
    }

    private static boolean isOf(Placement placement, Document workload) {
        return placement.spec().workload().kind().equals(workload.kind())
                && placement.spec().workload().name().equals(workload.name());
    }
}
