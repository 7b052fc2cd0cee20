package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.TextFormat;
import dev.portolan.model.resource.LabelSyntax;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The validator of an object's name, labels and annotations. */
final class MetadataValidator {
    private static final int MAX_FREE_NAME_LENGTH = 1024;

    /** Types whose names appear in DNS names or label values, and must therefore be DNS labels. */
    private static final Set<ResourceType> DNS_LABEL_NAMED_TYPES =
            Set.of(
                    ResourceType.NAMESPACES,
                    ResourceType.SERVICES,
                    ResourceType.SERVICE_EXPORTS,
                    ResourceType.SERVICE_IMPORTS,
                    ResourceType.MEMBER_CLUSTERS);

    /** The names in this group and of these types only have to be valid path segments. */
    private static final String RBAC_GROUP = "rbac.authorization.k8s.io";

    private static final Set<ResourceType> FREELY_NAMED_TYPES =
            Set.of(ResourceType.DISRUPTION_BUDGETS, ResourceType.EVENTS);

    private static final String LABEL_KEY_RULE =
            "a label's key must be at most 63 letters, digits, '-', '_' and '.', with an optional"
                    + " domain prefix, as in example.com/tier";
    private static final String LABEL_VALUE_RULE =
            "a label's value is at most 63 letters, digits, '-', '_' and '.', and begins and ends"
                    + " with a letter or digit";
    private static final String DNS_LABEL_RULE =
            "must be a DNS label: at most 63 lower-case letters, digits and '-', beginning and"
                    + " ending with a letter or digit";
    private static final String SUBDOMAIN_RULE =
            "must be a DNS subdomain: at most 253 lower-case letters, digits, '-' and '.', each"
                    + " part beginning and ending with a letter or digit";

    private MetadataValidator() {}

    /** Returns the errors in an object's metadata, up to {@link SchemaValidator#MAX_PROBLEMS}. */
    static List<StatusCause> validate(ServedKind kind, JsonNode metadata) {
        List<StatusCause> causes = new ArrayList<>();
        String name = metadata.path("name").asText();
        if (name.isEmpty()) {
            causes.add(StatusCause.required("metadata.name", "name or generateName is required"));
        } else {
            checkName(kind, name, causes);
        }
        checkStringMap("labels", metadata.path("labels"), causes);
        checkStringMap("annotations", metadata.path("annotations"), causes);
        for (Map.Entry<String, JsonNode> label : metadata.path("labels").properties()) {
            if (!LabelSyntax.isKey(label.getKey())) {
                causes.add(invalid("metadata.labels", label.getKey(), LABEL_KEY_RULE));
            }
            if (label.getValue().isTextual() && !LabelSyntax.isValue(label.getValue().asText())) {
                causes.add(invalid("metadata.labels", label.getValue().asText(), LABEL_VALUE_RULE));
            }
        }
        return causes.stream().limit(SchemaValidator.MAX_PROBLEMS).toList();
    }

    private static void checkName(ServedKind kind, String name, List<StatusCause> causes) {
        if (kind.group().equals(RBAC_GROUP) || FREELY_NAMED_TYPES.contains(kind.type())) {
            if (name.length() > MAX_FREE_NAME_LENGTH) {
                causes.add(
                        StatusCause.invalid(
                                "metadata.name",
                                "must have at most " + MAX_FREE_NAME_LENGTH + " characters"));
            }
            if (name.contains("/") || name.contains("%") || name.equals(".") || name.equals("..")) {
                causes.add(invalid("metadata.name", name, "must not contain '/' or '%'"));
            }
        } else if (DNS_LABEL_NAMED_TYPES.contains(kind.type())) {
            if (!TextFormat.DNS_LABEL.matches(name)) {
                causes.add(invalid("metadata.name", name, DNS_LABEL_RULE));
            }
        } else if (!TextFormat.SUBDOMAIN.matches(name)) {
            causes.add(invalid("metadata.name", name, SUBDOMAIN_RULE));
        }
    }

    private static void checkStringMap(String field, JsonNode map, List<StatusCause> causes) {
        int bytes = 0;
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            bytes += entry.getKey().length() + entry.getValue().asText().length();
            if (!entry.getValue().isTextual()) {
                causes.add(
                        StatusCause.invalid(
                                "metadata." + field,
                                entry.getKey()
                                        + ": "
                                        + entry.getValue()
                                        + ": must be a string; put it in quotes"));
            }
        }
        if (bytes > LabelSyntax.MAX_ANNOTATIONS_BYTES) {
            causes.add(
                    new StatusCause(
                            "FieldValueTooLong",
                            "metadata." + field,
                            "Too long: must have at most "
                                    + LabelSyntax.MAX_ANNOTATIONS_BYTES
                                    + " bytes"));
        }
    }

    private static StatusCause invalid(String field, String value, String rule) {
        return StatusCause.invalid(field, "\"" + value + "\": " + rule);
    }
}
