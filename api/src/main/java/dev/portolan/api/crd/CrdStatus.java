package dev.portolan.api.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.StoredCrd;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Json;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The decision of a definition's status, with the reasons and messages of kube-apiserver. */
final class CrdStatus {
    /** The condition of a stored definition that cannot be served. */
    private static final String INVALID = "NonStructuralSchema";

    private final ObjectNode status;
    private final Instant now;

    private CrdStatus(JsonNode old, Instant now) {
        this.status =
                old instanceof ObjectNode object
                        ? object.deepCopy()
                        : JsonNodeFactory.instance.objectNode();
        this.now = now.truncatedTo(ChronoUnit.SECONDS);
    }

    /**
     * Returns the status that a definition should have. It equals the stored one if nothing has
     * changed.
     *
     * @param problem the reason why the definition cannot be served
     * @param bundled true if the server has its own definition of the type
     */
    static ObjectNode decide(
            StoredCrd definition,
            CrdNames.Acceptance names,
            Optional<String> problem,
            boolean bundled,
            Instant now) {
        CrdStatus next = new CrdStatus(definition.outline().at("status"), now);
        next.status.set("acceptedNames", names.names());
        names.conflict()
                .ifPresentOrElse(
                        conflict ->
                                next.set(
                                        "NamesAccepted",
                                        false,
                                        conflict.reason(),
                                        conflict.message()),
                        () -> next.set("NamesAccepted", true, "NoConflicts", "no conflicts found"));
        next.setEstablished(definition, names.conflict().isEmpty(), bundled);
        problem.ifPresentOrElse(
                message -> next.set(INVALID, true, "Violations", message),
                () -> next.remove(INVALID));
        ApiApproval.condition(definition.outline(), next.now).ifPresent(next::set);
        if (definition.isTerminating()) {
            next.set(
                    "Terminating",
                    true,
                    "InstanceDeletionInProgress",
                    "CustomResource deletion is in progress");
        }
        return next.status;
    }

    /** An established definition stays established, under the names that it was given. */
    private void setEstablished(StoredCrd definition, boolean namesAccepted, boolean bundled) {
        if (bundled && namesAccepted) {
            set(
                    "Established",
                    true,
                    "ServedByPortolan",
                    "Portolan serves this kind with its own schema and versions, and keeps the"
                            + " objects if this definition is deleted");
        } else if (namesAccepted
                || (!bundled && StoredCrd.hasCondition(definition.outline(), "Established"))) {
            set(
                    "Established",
                    true,
                    "InitialNamesAccepted",
                    "the initial names have been accepted");
        } else {
            set("Established", false, "NotAccepted", "not all names are accepted");
        }
    }

    private void set(String type, boolean isTrue, String reason, String message) {
        set(Condition.of(type, isTrue, reason, message, now));
    }

    /** Works on the JSON, because a client may have stored conditions that lack fields. */
    private void set(Condition condition) {
        ObjectNode next = Json.tree(condition);
        ArrayNode conditions = status.withArrayProperty("conditions");
        for (int i = 0; i < conditions.size(); i++) {
            JsonNode old = conditions.get(i);
            if (old.path("type").asText().equals(condition.type())) {
                if (old.path("status").asText().equals(condition.status())
                        && old.hasNonNull("lastTransitionTime")) {
                    next.set("lastTransitionTime", old.get("lastTransitionTime"));
                }
                conditions.set(i, next);
                return;
            }
        }
        conditions.add(next);
    }

    private void remove(String type) {
        status.withArrayProperty("conditions")
                .removeIf(condition -> condition.path("type").asText().equals(type));
    }
}
