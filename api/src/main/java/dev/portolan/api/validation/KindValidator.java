package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The validator of an object of a built-in kind. Pure, and linear in the size of the object. */
public final class KindValidator {
    private KindValidator() {}

    /**
     * Returns true if the rule tables describe this kind. Of other kinds, only the metadata is
     * checked here.
     */
    public static boolean covers(ServedKind kind) {
        return RuleTable.covers(kind);
    }

    /**
     * Validates an object whose values have the types of its schema. An update is not refused for
     * an error that the stored object has too, so that its finalizers can always be removed. A
     * status is checked only if it changes.
     *
     * @param kind the requested kind, whose rules apply after those of the stored kind
     * @param served the new object, with its defaults
     * @param old the stored object, with its defaults; empty for a create
     */
    public static AdmissionCheck.Review validate(
            ServedKind kind, Document served, Optional<Document> old) {
        JsonNode oldNode = old.map(Document::node).orElseGet(MissingNode::getInstance);
        Findings findings = run(kind, served.node(), oldNode);
        List<StatusCause> causes = new ArrayList<>(findings.causes());
        if (old.isEmpty() || served.at("status").equals(oldNode.path("status"))) {
            causes.removeIf(cause -> cause.field().startsWith("status."));
        }
        if (!causes.isEmpty() && old.isPresent()) {
            causes.removeAll(run(kind, oldNode, oldNode).causes());
        }
        if (kind.group().equals("events.k8s.io")) {
            // Of the fields that this group renames, Kubernetes reports only this one by its new
            // name.
            causes.replaceAll(cause ->
                    cause.field().equals("reportingComponent")
                            ? new StatusCause(
                                    cause.reason(), "reportingController", cause.message())
                            : cause);
        }
        if (old.isPresent() && kind.type().equals(ResourceType.REPLICATION_CONTROLLERS)) {
            // Kubernetes warns of the template that the update replaces.
            findings = run(kind, oldNode, oldNode);
        }
        boolean sameSpec = served.has("spec") && served.at("spec").equals(oldNode.path("spec"));
        return new AdmissionCheck.Review(
                causes, sameSpec ? List.of() : List.copyOf(findings.warnings()));
    }

    private static Findings run(ServedKind kind, JsonNode object, JsonNode old) {
        var findings = new Findings();
        Field root = Field.root(object, old, findings);
        if (covers(kind)) {
            MetadataChecks.objectMetadata(root.get("metadata"));
            KindConversion conversion = KindConversion.of(kind);
            RuleTable.of(conversion.stored()).check(root);
            if (conversion.converts()) {
                RuleTable.of(kind).check(root);
            }
        } else {
            MetadataChecks.qualifiedNames(root.get("metadata"));
        }
        return findings;
    }
}
