package dev.portolan.api.admission;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOrder;

import java.util.stream.Stream;

/**
 * An admission check for disaster recovery. The spec of a RecoveryOperation is immutable, because
 * it was authorized once. The dependencies of ProtectedApplications have no cycle, which would
 * otherwise be found only during an outage.
 */
final class RecoveryCheck implements AdmissionCheck {
    @Override
    public Review review(Input input) {
        if (input.hasType(ResourceType.RECOVERY_OPERATIONS)
                && input.oldObject().isPresent()
                && !input.keeps("spec")) {
            return Review.forbidden("spec", "field is immutable; create another RecoveryOperation");
        }
        // It would otherwise start at the resume, when nobody expects it any more.
        if (input.hasType(ResourceType.RECOVERY_OPERATIONS)
                && input.oldObject().isEmpty()
                && input.all(ResourceType.CONTROL_STATES).stream()
                        .map(ControlState::read)
                        .anyMatch(ControlState::isStale)) {
            return Review.forbidden(
                    "spec",
                    "the control cluster's state may be outdated; run `portolan resume` first");
        }
        return input.hasType(ResourceType.PROTECTED_APPLICATIONS)
                        && input.object().has("spec", "dependsOn")
                        && !input.keeps("spec")
                ? reviewDependencies(input)
                : Review.ALLOWED;
    }

    private static Review reviewDependencies(Input input) {
        try {
            var _ =
                    RecoveryOrder.waves(
                            Stream.concat(input.siblings(), Stream.of(input.object()))
                                    .map(ProtectedApplication::read)
                                    .toList());
            return Review.ALLOWED;
        } catch (DocumentException e) {
            return Review.ALLOWED; // ModelDecodingCheck reports an unreadable application.
        } catch (IllegalArgumentException e) {
            return Review.invalid("spec.dependsOn", String.valueOf(e.getMessage()));
        }
    }
}
