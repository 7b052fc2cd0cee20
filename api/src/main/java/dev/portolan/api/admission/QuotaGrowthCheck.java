package dev.portolan.api.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.QuotaGrowth;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.PodTemplatePaths;
import dev.portolan.model.workload.ResourceInterpreter;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadInterpreter;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * An admission check that denies a pod template change if the workload's placed replicas would then
 * exceed a PlacementQuota. Such a quota limits the resources that a namespace reserves, in total or
 * per member cluster. The scheduler can hold back new replicas, but it does not remove running ones
 * to enforce a quota, so this case must be caught at admission.
 */
final class QuotaGrowthCheck implements AdmissionCheck {

    @Override
    public Review review(Input input) {
        if (input.oldObject().isEmpty()) {
            return Review.ALLOWED;
        }
        Document old = input.oldObject().get();
        boolean podsChanged =
                !podSpec(old).equals(podSpec(input.object()))
                        && podSpec(input.object()).has("containers");
        if (!podsChanged && !mayBeCustom(input)) {
            return Review.ALLOWED;
        }
        List<Document> quotas = input.inNamespace(ResourceType.PLACEMENT_QUOTAS);
        if (quotas.isEmpty()) {
            return Review.ALLOWED;
        }
        Optional<WorkloadInterpreter> interpreter =
                mayBeCustom(input) ? interpreter(input) : Optional.empty();
        if (interpreter.isPresent()) {
            WorkloadInterpreter custom = interpreter.get();
            return Workload.hasSameInputs(old, input.object())
                    ? Review.ALLOWED
                    : review(
                            input,
                            quotas,
                            "spec",
                            object ->
                                    custom.request(
                                            object, custom.podTemplate(object).path("spec")));
        }
        return podsChanged
                ? review(
                        input,
                        quotas,
                        containersField(input.object()),
                        object -> PodRequest.of(podSpec(object)))
                : Review.ALLOWED;
    }

    /**
     * @param field the field to blame
     * @param request returns the requests of one replica
     */
    private static Review review(
            Input input,
            List<Document> quotas,
            String field,
            Function<Document, ResourceVector> request) {
        ResourceVector newRequest;
        try {
            newRequest = request.apply(input.object());
        } catch (DocumentException e) {
            return Review.invalid(
                    field, "cannot be counted against the namespace's quotas: " + e.getMessage());
        }
        try {
            return hasRequest(input.oldObject().orElseThrow(), request, newRequest)
                    ? Review.ALLOWED
                    : new Review(quotaViolations(input, quotas, field, newRequest), List.of());
        } catch (ArithmeticException e) {
            return Review.invalid(
                    field, "the requests are too large to count against the namespace's quotas");
        } catch (DocumentException | IllegalArgumentException e) {
            return Review.forbidden(
                    field,
                    "the namespace's quotas cannot be checked until an administrator"
                            + " repairs an unreadable PlacementQuota, Placement or"
                            + " MemberCluster: "
                            + e.getMessage());
        }
    }

    private static JsonNode podSpec(Document workload) {
        return PodTemplatePaths.templateOf(workload).path("spec");
    }

    private static String containersField(Document workload) {
        return (PodTemplatePaths.of(workload).orElseThrow() + "/spec/containers")
                .substring(1)
                .replace('/', '.');
    }

    private static boolean mayBeCustom(Input input) {
        return input.kind().origin() != ServedKind.Origin.BUILT_IN
                && !ResourceType.isPortolanGroup(input.kind().group());
    }

    private static Optional<WorkloadInterpreter> interpreter(Input input) {
        String name = ResourceInterpreter.key(input.kind().type()).name();
        return input.objectLister()
                .find(ResourceType.RESOURCE_INTERPRETERS, Namespace.NONE, name)
                .map(interpreter ->
                        WorkloadInterpreter.of(
                                ResourceInterpreter.read(interpreter), MissingNode.getInstance()));
    }

    private static boolean hasRequest(
            Document old, Function<Document, ResourceVector> request, ResourceVector expected) {
        try {
            return request.apply(old).equals(expected);
        } catch (DocumentException e) {
            return false; // The repair of an unreadable template is checked like any other change.
        }
    }

    /** Recomputes the usage with the new request, except in members where overrides replace it. */
    private static List<StatusCause> quotaViolations(
            Input input, List<Document> quotas, String field, ResourceVector newRequest) {
        var growth = new QuotaGrowth();
        for (Document document : input.inNamespace(ResourceType.PLACEMENTS)) {
            Placement placement = Placement.read(document);
            if (belongsTo(placement, input.object())) {
                growth.addChanged(placement, share -> share.request().orElse(newRequest));
            } else {
                growth.addUnchanged(placement);
            }
        }
        List<MemberCluster> members =
                input.all(ResourceType.MEMBER_CLUSTERS).stream().map(MemberCluster::read).toList();
        return growth.violations(quotas, members).stream()
                .map(violation -> StatusCause.forbidden(field, violation))
                .toList();
    }

    private static boolean belongsTo(Placement placement, Document workload) {
        return placement.spec().workload().kind().equals(workload.kind())
                && placement.spec().workload().name().equals(workload.name());
    }
}
