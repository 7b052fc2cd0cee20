package dev.portolan.api.admission;

import dev.portolan.api.kube.protocol.StatusCause;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.stream.Stream;

/**
 * An admission check that protects a Secret or ConfigMap with {@code immutable: true}. Member
 * clusters would reject the change, and keep data that the control cluster no longer has.
 */
final class ImmutableDataCheck implements AdmissionCheck {
    @Override
    public Review review(Input input) {
        Document old = input.oldObject().orElseGet(Document::empty);
        if (!(input.hasType(ResourceType.SECRETS) || input.hasType(ResourceType.CONFIG_MAPS))
                || !old.at("immutable").asBoolean()) {
            return Review.ALLOWED;
        }
        List<StatusCause> causes =
                Stream.of("immutable", "data", "binaryData")
                        .filter(field ->
                                !old.text(field).equals(input.object().text(field))
                                        || !old.textMap(field)
                                                .equals(input.object().textMap(field)))
                        .map(field ->
                                StatusCause.forbidden(
                                        field, "field is immutable when `immutable` is set"))
                        .toList();
        return new Review(causes, List.of());
    }
}
