package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceType;

import java.util.Optional;
import java.util.function.Predicate;

/**
 * An admission check that denies a second HorizontalPodAutoscaler or ScalingSchedule for one
 * target, and an autoscaler that exceeds the limits. An update is checked only for what it changes,
 * so an existing conflict can be resolved.
 */
public final class AutoscalerCheck implements AdmissionCheck {
    @Override
    public Review review(Input input) {
        boolean isAutoscaler = input.hasType(ResourceType.AUTOSCALERS);
        if (!isAutoscaler && !input.hasType(ResourceType.SCALING_SCHEDULES)) {
            return Review.ALLOWED;
        }
        Optional<Document> rival = rival(input);
        if (rival.isPresent()) {
            return Review.forbidden(
                    "spec.scaleTargetRef",
                    "%s %s already targets %s; change or delete it"
                            .formatted(
                                    rival.get().kind(),
                                    rival.get().name(),
                                    ScaleTarget.of(input.object())));
        }
        return isAutoscaler && !input.keeps("spec") ? reviewSpec(input.object()) : Review.ALLOWED;
    }

    private static Optional<Document> rival(Input input) {
        String target = ScaleTarget.of(input.object()).identity();
        Predicate<Document> hasTarget = object -> ScaleTarget.of(object).identity().equals(target);
        if (input.oldObject().filter(hasTarget).isPresent()) {
            return Optional.empty();
        }
        return input.siblings()
                .filter(other -> !ObjectFields.isTerminating(other))
                .filter(hasTarget)
                .findFirst();
    }

    private static Review reviewSpec(Document object) {
        try {
            var _ = Autoscaler.read(object);
            return Review.ALLOWED;
        } catch (DocumentException e) {
            return Review.invalid(e.field(), e.problem());
        }
    }
}
