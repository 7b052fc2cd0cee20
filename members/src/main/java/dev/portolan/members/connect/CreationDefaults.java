package dev.portolan.members.connect;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Keeps the values that a member's webhook has added to an immutable field when it created a copy.
 * Server-side apply replaces an atomic list as a whole, so each update would remove them, and the
 * member would refuse it. The user has not removed them, because the control cluster checks the
 * same rule on the template. That does not hold for a validating webhook's rule, an override or an
 * earlier template, so those refusals stand. Pure.
 */
final class CreationDefaults {
    private CreationDefaults() {}

    /** Returns the manifest to send after a refusal; empty if such values do not explain it. */
    static Optional<Document> retain(Document manifest, Document live, MemberApi.Response refusal) {
        if (refusal.code() != 422
                || refusal.body().text("message").startsWith("admission webhook")
                || ManagedMetadata.isOverridden(manifest)
                || ManagedMetadata.isOverridden(live)
                || !templateUid(manifest).equals(templateUid(live))) {
            return Optional.empty();
        }
        Document retained =
                manifest.edit(root -> {
                    for (JsonNode cause : refusal.body().items("details", "causes")) {
                        var field =
                                JsonPointer.compile(
                                        "/" + cause.path("field").asText().replace('.', '/'));
                        JsonNode value = live.node().at(field);
                        if (cause.path("message").asText().contains("immutable")
                                && root.at(field).isContainerNode()
                                && contains(value, root.at(field))
                                && root.at(field.head()) instanceof ObjectNode parent) {
                            parent.set(field.last().getMatchingProperty(), value.deepCopy());
                        }
                    }
                });
        return Optional.of(retained).filter(changed -> !changed.equals(manifest));
    }

    private static String templateUid(Document copy) {
        return copy.text("metadata", "annotations", ManagedMetadata.TEMPLATE_UID);
    }

    /** A webhook may also have written a quantity in its canonical form. */
    private static boolean contains(JsonNode live, JsonNode wanted) {
        if (wanted.isObject()) {
            return wanted.propertyStream()
                    .allMatch(field -> contains(live.path(field.getKey()), field.getValue()));
        }
        if (wanted.isArray()) {
            return IntStream.range(0, wanted.size())
                    .allMatch(i -> contains(live.path(i), wanted.get(i)));
        }
        try {
            return wanted.isNull()
                    || wanted.equals(live)
                    || Quantity.parse(wanted.asText()).compareTo(Quantity.parse(live.asText()))
                            == 0;
        } catch (IllegalArgumentException notAQuantity) {
            return false;
        }
    }
}
