package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.kube.protocol.Cause;
import dev.portolan.api.schema.SchemaValidator;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.LabelSyntax;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The validator of an object's name, labels and annotations.
 */
final class NameRules {
    private static final int MAX_SUBDOMAIN = 253;
    private static final int MAX_LABEL = 63;
    private static final int MAX_RBAC_NAME = 1024;
    private static final int MAX_ANNOTATIONS_BYTES = 256 * 1024;

    private static final Pattern SUBDOMAIN =
            Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");
    private static final Pattern LABEL = Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?");

    /**
 * Types whose names appear in DNS names or label values, and must therefore be DNS labels.
 */
    private static final Set<ResourceType> NAMED_BY_LABEL =
            Set.of(
                    ResourceType.NAMESPACES,
                    ResourceType.SERVICES,
                    ResourceType.SERVICE_EXPORTS,
                    ResourceType.SERVICE_IMPORTS,
                    ResourceType.MEMBER_CLUSTERS);

    /**
 * RBAC names only have to be valid path segments, so they may contain colons and capitals.
 */
    private static final String RBAC_GROUP = "rbac.authorization.k8s.io";

    private NameRules() {}

    /**
 * Returns the errors in an object's metadata, up to {@link SchemaValidator#MAX_PROBLEMS}.
 */
    static List<Cause> problems(ServedKind kind, JsonNode metadata) {
        List<Cause> causes = new ArrayList<>();
        String name = metadata.path("name").asText();
        if (name.isEmpty()) {
            causes.add(Cause.required("metadata.name", "name or generateName is required"));
        } else {
            checkName(kind, name, causes);
        }
        checkStrings("labels", metadata.path("labels"), causes);
        checkStrings("annotations", metadata.path("annotations"), causes);
        for (Map.Entry<String, JsonNode> label : metadata.path("labels").properties()) {
            if (!LabelSyntax.isKey(label.getKey())) {
                causes.add(
                        Cause.invalid(
                                "metadata.labels",
                                "\"" + label.getKey() + "\": a label's key must be at most 63 letters, digits, '-', '_' and '.', with an optional domain prefix, as in example.com/tier"));
            }
            if (label.getValue().isTextual() && !LabelSyntax.isValue(label.getValue().asText())) {
                causes.add(
                        Cause.invalid(
                                "metadata.labels",
                                "\""
                                        + label.getValue().asText()
                                        + "\": a label's value is at most 63 letters, digits, '-',"
                                        + " '_' and '.', and begins and ends with a letter or"
                                        + " digit"));
            }
        }
        return causes.stream().limit(SchemaValidator.MAX_PROBLEMS).toList();
    }

    private static void checkName(ServedKind kind, String name, List<Cause> causes) {
        if (kind.group().equals(RBAC_GROUP)) {
            if (name.length() > MAX_RBAC_NAME) {
                causes.add(
                        Cause.invalid(
                                "metadata.name",
                                "must have at most " + MAX_RBAC_NAME + " characters"));
            }
            if (name.contains("/") || name.contains("%") || name.equals(".") || name.equals("..")) {
                causes.add(
                        Cause.invalid(
                                "metadata.name", "\"" + name + "\": must not contain '/' or '%'"));
            }
        } else if (NAMED_BY_LABEL.contains(kind.type())) {
            if (name.length() > MAX_LABEL || !LABEL.matcher(name).matches()) {
                causes.add(
                        Cause.invalid(
                                "metadata.name",
                                "\""
                                        + name
                                        + "\": must be a DNS label: at most 63 lower-case letters,"
                                        + " digits and '-', beginning and ending with a letter or"
                                        + " digit"));
            }
        } else if (name.length() > MAX_SUBDOMAIN || !SUBDOMAIN.matcher(name).matches()) {
            causes.add(
                    Cause.invalid(
                            "metadata.name",
                            "\""
                                    + name
                                    + "\": must be a DNS subdomain: at most 253 lower-case letters,"
                                    + " digits, '-' and '.', each part beginning and ending with a"
                                    + " letter or digit"));
        }
    }

    private static void checkStrings(String field, JsonNode map, List<Cause> causes) {
        int bytes = 0;
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            bytes += entry.getKey().length() + entry.getValue().asText().length();
            if (!entry.getValue().isTextual()) {
                causes.add(
                        Cause.invalid(
                                "metadata." + field,
                                entry.getKey()
                                        + ": "
                                        + entry.getValue()
                                        + ": must be a string; put it in quotes"));
            }
        }
        if (bytes > MAX_ANNOTATIONS_BYTES) {
            causes.add(
                    new Cause(
                            "FieldValueTooLong",
                            "metadata." + field,
                            "Too long: must have at most " + MAX_ANNOTATIONS_BYTES + " bytes"));
        }
    }
}
