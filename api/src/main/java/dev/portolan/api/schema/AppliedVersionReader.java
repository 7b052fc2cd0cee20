package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.structural.StructuralSchema;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.CustomKind;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The reader of the {@link AppliedVersion}s of one definition. */
final class AppliedVersionReader {
    private final Document crd;
    private final List<JsonNode> served;
    private final AppliedVersion.Definition definition;

    AppliedVersionReader(
            Document crd,
            Revision revision,
            Function<JsonNode, Schema> mergeSchemaReader,
            ConversionClient conversions) {
        this.crd = crd;
        this.served =
                crd.items("spec", "versions").stream()
                        .filter(version -> version.path("served").asBoolean())
                        .toList();
        CustomKind kind = CustomKind.of(crd, _ -> Optional.empty());
        Map<String, StructuralSchema> schemas = schemas();
        Map<String, Schema> mergeSchemas = new HashMap<>();
        Optional<ConversionWebhook> webhook = Optional.empty();
        if (kind.hasConversionWebhook()) {
            for (JsonNode version : crd.items("spec", "versions")) {
                mergeSchemas.put(
                        apiVersion(version),
                        mergeSchemaReader.apply(version.at("/schema/openAPIV3Schema")));
            }
            webhook =
                    Optional.of(
                            new ConversionWebhook(StoredCrd.outlineOf(crd), schemas, conversions));
        }
        this.definition =
                new AppliedVersion.Definition(
                        revision,
                        crd.has("metadata", "deletionTimestamp"),
                        schemas,
                        kind.storageApiVersion(),
                        mergeSchemas,
                        webhook);
    }

    List<JsonNode> servedVersions() {
        return served;
    }

    AppliedVersion read(JsonNode version) {
        return new AppliedVersion(
                definition,
                Objects.requireNonNull(definition.schemas().get(apiVersion(version))),
                warnings(version),
                version.path("selectableFields")
                        .valueStream()
                        .map(field -> field.path("jsonPath").asText().replaceFirst("^\\.", ""))
                        .collect(Collectors.toSet()));
    }

    /** Versions with equal schemas share one instance, whose rules are compiled once. */
    private Map<String, StructuralSchema> schemas() {
        Map<JsonNode, StructuralSchema> byJson = new HashMap<>();
        Map<String, StructuralSchema> byApiVersion = new HashMap<>();
        for (JsonNode version : crd.items("spec", "versions")) {
            byApiVersion.put(
                    apiVersion(version),
                    byJson.computeIfAbsent(
                            version.at("/schema/openAPIV3Schema"), StructuralSchema::of));
        }
        return byApiVersion;
    }

    private List<String> warnings(JsonNode version) {
        return version.path("deprecated").asBoolean()
                ? List.of(version.path("deprecationWarning").asText(deprecation(version)))
                : List.of();
    }

    private String deprecation(JsonNode version) {
        String kind = " " + crd.text("spec", "names", "kind");
        String name = version.path("name").asText();
        return apiVersion(version)
                + kind
                + " is deprecated"
                + served.stream()
                        .filter(other -> !other.path("deprecated").asBoolean())
                        .map(other -> other.path("name").asText())
                        .min(VersionPriority.HIGHEST_FIRST)
                        .filter(best -> VersionPriority.HIGHEST_FIRST.compare(best, name) < 0)
                        .map(best -> "; use " + crd.text("spec", "group") + "/" + best + kind)
                        .orElse("");
    }

    private String apiVersion(JsonNode version) {
        return crd.text("spec", "group") + "/" + version.path("name").asText();
    }
}
