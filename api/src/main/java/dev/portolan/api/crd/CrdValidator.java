package dev.portolan.api.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.schema.StoredCrd;
import dev.portolan.api.schema.structural.FieldErrors;
import dev.portolan.api.schema.structural.StringFormats;
import dev.portolan.api.schema.structural.ValuePath;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.api.validation.TextFormat;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The validation of a CustomResourceDefinition that has its {@link CrdDefaults}. Pure. */
public final class CrdValidator {

    private static final int MAX_VERSIONS = 32;
    private static final int MAX_ALIASES = 32;
    private static final int MAX_WARNING_LENGTH = 256;
    private static final ValuePath SPEC = ValuePath.ROOT.field("spec");
    private static final ValuePath VERSIONS = SPEC.field("versions");

    private final Document definition;
    private final FieldErrors errors = new FieldErrors();
    private List<String> warnings = List.of();

    private CrdValidator(Document definition) {
        this.definition = definition;
    }

    /** Returns the errors, with the field paths of kube-apiserver. */
    public static AdmissionCheck.Review validate(Document definition, Optional<Document> old) {
        CrdValidator validator = new CrdValidator(definition);
        // A spec that was accepted stays accepted, so that a finalizer can always be removed.
        Optional<Document> sameSpec =
                old.filter(stored -> stored.at("spec").equals(definition.at("spec")));
        if (sameSpec.isEmpty()) {
            validator.checkSpec();
            old.ifPresent(validator::checkImmutableFields);
        }
        validator.checkApproval(old);
        if (sameSpec.filter(stored -> stored.at("status").equals(definition.at("status")))
                .isEmpty()) {
            validator.checkStoredVersions();
            validator.checkNames(
                    definition.at("status", "acceptedNames"),
                    ValuePath.ROOT.field("status").field("acceptedNames"));
        }
        return new AdmissionCheck.Review(validator.errors.causes(), validator.warnings);
    }

    private void checkSpec() {
        JsonNode spec = definition.at("spec");
        String group = spec.path("group").asText();
        if (!definition.name().equals(spec.at("/names/plural").asText() + "." + group)) {
            errors.invalid(
                    ValuePath.ROOT.field("metadata").field("name"),
                    definition.at("metadata", "name"),
                    "must be spec.names.plural+\".\"+spec.group");
        }
        checkGroup(spec.path("group"));
        checkEnum(spec.path("scope"), List.of("Cluster", "Namespaced"), SPEC.field("scope"));
        for (String name : List.of("plural", "singular", "kind", "listKind")) {
            if (spec.path("names").path(name).asText().isEmpty()) {
                errors.required(SPEC.field("names").field(name), "");
            }
        }
        checkNames(spec.path("names"), SPEC.field("names"));
        if (spec.path("preserveUnknownFields").booleanValue()) {
            errors.invalid(
                    SPEC.field("preserveUnknownFields"),
                    spec.path("preserveUnknownFields"),
                    "cannot set to true, set x-kubernetes-preserve-unknown-fields to true in"
                            + " spec.versions[*].schema instead");
        }
        if (spec.has("conversion")) {
            checkConversion(spec.path("conversion"), SPEC.field("conversion"));
        }
        if (spec.path("versions").size() > MAX_VERSIONS) {
            errors.tooMany(VERSIONS, spec.path("versions").size(), MAX_VERSIONS);
        } else {
            checkVersions(definition.items("spec", "versions"));
            warnings = new VersionValidator(definition.items("spec", "versions"), errors).check();
        }
    }

    private void checkGroup(JsonNode group) {
        ValuePath path = SPEC.field("group");
        if (group.asText().isEmpty()) {
            errors.required(path, "");
        } else if (!TextFormat.SUBDOMAIN.matches(group.asText())) {
            errors.invalid(path, group, "must be a lowercase RFC 1123 subdomain");
        } else if (!group.asText().contains(".")) {
            errors.invalid(path, group, "should be a domain with at least one dot");
        }
    }

    private void checkEnum(JsonNode value, List<String> supported, ValuePath path) {
        if (value.asText().isEmpty()) {
            errors.required(path, "");
        } else if (!supported.contains(value.asText())) {
            errors.unsupported(path, value, supported);
        }
    }

    private void checkNames(JsonNode names, ValuePath path) {
        for (String name : List.of("plural", "singular")) {
            if (!names.path(name).asText().isEmpty()) {
                checkLabel(names.path(name), path.field(name));
            }
        }
        for (String name : List.of("kind", "listKind")) {
            String kind = names.path(name).asText();
            if (!kind.isEmpty() && !StringFormats.isKind(kind)) {
                errors.invalid(path.field(name), names.path(name), StringFormats.KIND_RULE);
            }
        }
        if (!names.path("kind").asText().isEmpty()
                && names.path("kind").equals(names.path("listKind"))) {
            errors.invalid(
                    path.field("listKind"),
                    names.path("listKind"),
                    "kind and listKind may not be the same");
        }
        for (String name : List.of("shortNames", "categories")) {
            JsonNode list = names.path(name);
            if (list.size() > MAX_ALIASES) {
                errors.tooMany(path.field(name), list.size(), MAX_ALIASES);
            }
            for (int i = 0; i < list.size(); i++) {
                checkLabel(list.path(i), path.field(name).index(i));
            }
        }
    }

    private void checkLabel(JsonNode label, ValuePath path) {
        if (!StringFormats.isLabel(label.asText())) {
            errors.invalid(path, label, StringFormats.LABEL_RULE);
        }
    }

    private void checkVersions(List<JsonNode> versions) {
        List<String> names = versions.stream().map(item -> item.path("name").asText()).toList();
        JsonNode shown = TextNode.valueOf(String.join(", ", names));
        for (int i = 0; i < versions.size(); i++) {
            checkLabel(versions.get(i).path("name"), VERSIONS.index(i).field("name"));
            checkDeprecation(versions.get(i), VERSIONS.index(i).field("deprecationWarning"));
        }
        if (!names.isEmpty() && !names.getFirst().isEmpty()) {
            // Kubernetes also reports the first version under its name in v1beta1.
            checkLabel(versions.getFirst().path("name"), SPEC.field("version"));
        }
        if (Set.copyOf(names).size() < names.size()) {
            errors.invalid(VERSIONS, shown, "must contain unique version names");
        }
        if (versions.stream().filter(item -> item.path("storage").booleanValue()).count() != 1) {
            errors.invalid(
                    VERSIONS, shown, "must have exactly one version marked as storage version");
        }
    }

    private void checkDeprecation(JsonNode version, ValuePath path) {
        JsonNode warning = version.path("deprecationWarning");
        if (warning.isMissingNode()) {
            return;
        }
        if (!version.path("deprecated").booleanValue()) {
            errors.invalid(path, warning, "can only be set for deprecated versions");
        } else if (warning.asText().isEmpty() || warning.asText().length() > MAX_WARNING_LENGTH) {
            errors.invalid(path, warning, "must have 1 to " + MAX_WARNING_LENGTH + " characters");
        } else if (warning.asText().chars().anyMatch(Character::isISOControl)) {
            errors.invalid(path, warning, "must only contain printable UTF-8 characters");
        }
    }

    /** The paths are those of Kubernetes' internal type, which has no field {@code webhook}. */
    private void checkConversion(JsonNode conversion, ValuePath path) {
        checkEnum(conversion.path("strategy"), List.of("None", "Webhook"), path.field("strategy"));
        JsonNode client = conversion.at("/webhook/clientConfig");
        JsonNode versions = conversion.at("/webhook/conversionReviewVersions");
        ValuePath clientPath = path.field("webhookClientConfig");
        ValuePath versionsPath = path.field("conversionReviewVersions");
        if (!conversion.path("strategy").asText().equals("Webhook")) {
            String rule = "should not be set when strategy is not set to Webhook";
            if (client.isObject()) {
                errors.forbidden(clientPath, rule);
            }
            if (!versions.isEmpty()) {
                errors.forbidden(versionsPath, rule);
            }
            return;
        }
        checkWebhookClient(client, clientPath);
        if (versions.isEmpty()) {
            errors.required(versionsPath, "");
        } else if (versions.valueStream().noneMatch(item -> item.asText().matches("v1(beta1)?"))) {
            errors.invalid(versionsPath, versions, "must include at least one of v1, v1beta1");
        }
    }

    private void checkWebhookClient(JsonNode client, ValuePath path) {
        if (!client.isObject()) {
            errors.required(path, "required when strategy is set to Webhook");
        } else if (client.hasNonNull("url") == client.hasNonNull("service")) {
            errors.required(path, "exactly one of url or service is required");
        } else if (client.hasNonNull("service")) {
            for (String field : List.of("name", "namespace")) {
                if (client.path("service").path(field).asText().isEmpty()) {
                    errors.required(path.field("service").field(field), "");
                }
            }
        } else if (!client.path("url").asText().startsWith("https://")) {
            errors.invalid(
                    path.field("url"),
                    client.path("url"),
                    "'https' is the only allowed URL scheme");
        }
    }

    private void checkImmutableFields(Document old) {
        boolean established = StoredCrd.hasCondition(old, "Established");
        List<String> fields =
                established
                        ? List.of("scope", "names/kind", "group", "names/plural")
                        : List.of("group", "names/plural");
        for (String field : fields) {
            JsonNode value = definition.at("spec").at("/" + field);
            if (!value.equals(old.at("spec").at("/" + field))) {
                errors.invalid(SPEC.field(field.replace('/', '.')), value, "field is immutable");
            }
        }
    }

    private void checkApproval(Optional<Document> old) {
        ApiApproval approval = ApiApproval.of(definition);
        if (old.map(ApiApproval::of).filter(approval::equals).isPresent()) {
            return;
        }
        ValuePath path =
                ValuePath.ROOT.field("metadata").field("annotations").key(ApiApproval.ANNOTATION);
        String rule =
                "protected groups must have approval annotation \"%s\"%s, see"
                        + " https://github.com/kubernetes/enhancements/pull/1111";
        if (approval == ApiApproval.MISSING) {
            errors.required(path, rule.formatted(ApiApproval.ANNOTATION, ""));
        } else if (approval == ApiApproval.INVALID) {
            errors.invalid(
                    path,
                    definition.at("metadata", "annotations", ApiApproval.ANNOTATION),
                    rule.formatted(
                            ApiApproval.ANNOTATION,
                            " with either a URL or a reason starting with \"unapproved\""));
        }
    }

    private void checkStoredVersions() {
        JsonNode stored = definition.at("status", "storedVersions");
        ValuePath path = ValuePath.ROOT.field("status").field("storedVersions");
        if (stored.isEmpty()) {
            errors.invalid(path, stored, "must have at least one stored version");
            return;
        }
        Set<String> storedNames = new HashSet<>(ObjectFields.strings(stored));
        Set<String> declared = new HashSet<>();
        for (JsonNode version : definition.items("spec", "versions")) {
            String name = version.path("name").asText();
            declared.add(name);
            if (version.path("storage").booleanValue() && !storedNames.contains(name)) {
                errors.invalid(path, stored, "must have the storage version " + name);
            }
        }
        for (int i = 0; i < stored.size(); i++) {
            if (!declared.contains(stored.path(i).asText())) {
                errors.invalid(
                        path.index(i),
                        stored.path(i),
                        "missing from spec.versions; it was a storage version, and must remain"
                                + " there until no object is stored in it and it is removed from"
                                + " status.storedVersions");
            }
        }
    }
}
