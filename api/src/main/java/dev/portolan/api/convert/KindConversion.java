package dev.portolan.api.convert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.patch.ApiVersions;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.SchemaDefaults;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Optional;

/**
 * The conversion between a requested kind and the kind in which its objects are validated, stored
 * and propagated. For most kinds the two are the same, and nothing is converted. Thread-safe.
 */
public record KindConversion(ServedKind requested, ServedKind stored) {

    public static KindConversion of(ServedKind requested) {
        Optional<VersionConverter> converter =
                requested.origin() == ServedKind.Origin.BUILT_IN
                        ? VersionConverter.to(requested.type(), requested.apiVersion())
                        : Optional.empty();
        return new KindConversion(
                requested, converter.map(VersionConverter::storedKind).orElse(requested));
    }

    /** Returns true if the requested kind has other fields than the stored kind. */
    public boolean converts() {
        return !requested.definitionName().equals(stored.definitionName());
    }

    /** Converts the served form of a stored object to the requested version. */
    public Document toRequested(Document object) {
        return converts() ? Document.wrap(toRequested(object.mutableCopy())) : object;
    }

    /** Like {@link #toRequested(Document)}, but takes ownership of the object. */
    public ObjectNode toRequested(ObjectNode object) {
        if (converts()) {
            converter().fromStored(object);
        }
        return object.put("apiVersion", requested.apiVersion());
    }

    /** Converts a submitted object to the stored version. Takes ownership of the object. */
    public ObjectNode toStored(ObjectNode object) {
        if (!converts()) {
            return object;
        }
        converter().toStored(object);
        // Annotations can carry fields, which the schema of the requested version has not checked.
        return SchemaDefaults.prune(
                        stored, Document.wrap(object.put("apiVersion", stored.apiVersion())))
                .mutableCopy();
    }

    /**
     * Returns the versions in which the managers of an object may name its fields.
     *
     * @param ignored the fields that the request does not manage
     */
    public ApiVersions versions(List<List<String>> ignored) {
        return stored.conversionWebhook().isPresent()
                ? new WebhookVersions(stored, ignored)
                : versionsWithoutWebhook(ignored);
    }

    /** Like {@link #versions}, as if all versions of a custom kind had the same fields. */
    public ApiVersions versionsWithoutWebhook(List<List<String>> ignored) {
        return new KindVersions(stored, ignored);
    }

    private VersionConverter converter() {
        return VersionConverter.to(requested.type(), requested.apiVersion()).orElseThrow();
    }

    /**
     * Every version without a converter, including an unknown one, has the stored kind's fields.
     */
    private record KindVersions(ServedKind stored, List<List<String>> ignored)
            implements ApiVersions {
        @Override
        public Schema schemaOf(String apiVersion) {
            return conversionTo(apiVersion).requested().schema();
        }

        @Override
        public String layoutOf(String apiVersion) {
            return conversionTo(apiVersion).requested().apiVersion();
        }

        @Override
        public JsonNode convert(JsonNode object, String from, String to) {
            if (object.isEmpty()) {
                return object;
            }
            ObjectNode converted = conversionTo(from).toStored(object.deepCopy());
            KindConversion target = conversionTo(to);
            if (target.converts()) {
                target.converter().fromStored(converted);
            }
            return converted.put("apiVersion", to);
        }

        @Override
        public ObjectNode emptyObject(String apiVersion) {
            return conversionTo(apiVersion)
                    .toRequested(KindDefaults.emptyObject(stored).deepCopy());
        }

        @Override
        public List<List<String>> ignoredFields(String apiVersion) {
            return ignored;
        }

        private KindConversion conversionTo(String apiVersion) {
            return new KindConversion(
                    VersionConverter.to(stored.type(), apiVersion)
                            .map(VersionConverter::convertedKind)
                            .orElse(stored),
                    stored);
        }
    }
}
