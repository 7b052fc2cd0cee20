package dev.portolan.api.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.StoredCrd;
import dev.portolan.model.resource.Condition;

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
        ApiApproval.condition(definition.outline(), next.now)
                .ifPresent(approval -> approval.putInto(next.status));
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
        Condition.of(type, isTrue, reason, message, now).putInto(status);
    }

    private void remove(String type) {
        status.withArrayProperty("conditions")
                .removeIf(condition -> condition.path("type").asText().equals(type));
    }
}
