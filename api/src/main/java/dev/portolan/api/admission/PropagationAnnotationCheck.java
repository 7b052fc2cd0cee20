package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.policy.StartAfter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ReservationAnnotation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * An admission check of the {@link PropagationAnnotations}. It denies a value that would silently
 * have no effect, and a start order with a cycle. A value that is already stored is not checked
 * again.
 */
final class PropagationAnnotationCheck implements AdmissionCheck {
    private static final Map<String, List<String>> ALLOWED_VALUES =
            Map.of(
                    PropagationAnnotations.SUSPEND,
                    List.of("true", "false"),
                    Autoscaler.PER_MEMBER_ANNOTATION,
                    List.of("true", "false"),
                    PropagationAnnotations.ON_DELETE,
                    List.of("Keep", "Delete"));

    @Override
    public Review review(Input input) {
        for (Map.Entry<String, List<String>> allowed : ALLOWED_VALUES.entrySet()) {
            if (newValue(input, allowed.getKey())
                    .filter(value -> !allowed.getValue().contains(value))
                    .isPresent()) {
                return Review.invalid(
                        "metadata.annotations[" + allowed.getKey() + "]",
                        "must be " + String.join(" or ", allowed.getValue()));
            }
        }
        if (newValue(input, ReservationAnnotation.UNTIL_ANNOTATION).isPresent()
                && !ReservationAnnotation.appliesTo(keyOf(input))) {
            return Review.invalid(
                    "metadata.annotations[" + ReservationAnnotation.UNTIL_ANNOTATION + "]",
                    "this object cannot be a reservation; annotate a workload");
        }
        return newValue(input, PropagationAnnotations.START_AFTER)
                .flatMap(_ -> startOrderProblem(input))
                .map(problem -> Review.invalid(StartAfter.FIELD, problem))
                .orElse(Review.ALLOWED);
    }

    private static ResourceKey keyOf(Input input) {
        return new ResourceKey(
                input.kind().type(), input.object().namespace(), input.object().name());
    }

    private static Optional<String> newValue(Input input, String annotation) {
        Optional<String> before =
                input.oldObject()
                        .flatMap(old -> old.optionalText("metadata", "annotations", annotation));
        return input.object()
                .optionalText("metadata", "annotations", annotation)
                .filter(value -> !before.equals(Optional.of(value)));
    }

    private static Optional<String> startOrderProblem(Input input) {
        List<ResourceKey> own;
        try {
            own = StartAfter.read(input.object());
        } catch (DocumentException e) {
            return Optional.of(e.problem());
        }
        var start = keyOf(input);
        Map<ResourceType, Map<String, Document>> listed = new HashMap<>();
        return StartAfter.findCycle(
                        start, key -> key.equals(start) ? own : prerequisites(key, input, listed))
                .map(cycle -> "forms a cycle, so none of these could start: " + cycle);
    }

    private static List<ResourceKey> prerequisites(
            ResourceKey key, Input input, Map<ResourceType, Map<String, Document>> listed) {
        Document stored =
                listed.computeIfAbsent(
                                key.type(),
                                type ->
                                        input.objectLister().list(type, key.namespace()).stream()
                                                .collect(
                                                        Collectors.toMap(
                                                                Document::name, object -> object)))
                        .get(key.name());
        try {
            return stored == null ? List.of() : StartAfter.read(stored);
        } catch (DocumentException e) {
            return List.of(); // its own Placement reports the error
        }
    }
}
