package dev.portolan.api.schema;

import dev.portolan.api.schema.structural.StructuralSchema;
import dev.portolan.model.resource.Revision;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The parts of a {@link ServedKind} that only a version of an applied CustomResourceDefinition has.
 *
 * @param schema the schema for pruning, defaults and validation; the kind's own {@link Schema} only
 *     drives merging
 * @param warnings the warnings of every response, such as a deprecation
 * @param selectableFields the additional fields of field selectors, such as {@code spec.color}
 */
public record AppliedVersion(
        Definition definition,
        StructuralSchema schema,
        List<String> warnings,
        Set<String> selectableFields) {
    /**
     * The facts that all versions of a definition share.
     *
     * @param terminating true if the definition is being deleted, so that no object can be created
     * @param schemas the schema of each version, served or not, by {@code apiVersion}
     * @param storageApiVersion empty if objects are stored in the version in which they are written
     * @param mergeSchemas the schema that drives merging in each version; empty without a webhook
     * @param webhook present under the conversion strategy {@code Webhook}
     */
    public record Definition(
            Revision revision,
            boolean terminating,
            Map<String, StructuralSchema> schemas,
            Optional<String> storageApiVersion,
            Map<String, Schema> mergeSchemas,
            Optional<ConversionWebhook> webhook) {
        public Definition {
            schemas = Map.copyOf(schemas);
            mergeSchemas = Map.copyOf(mergeSchemas);
        }
    }

    public AppliedVersion {
        warnings = List.copyOf(warnings);
        selectableFields = Set.copyOf(selectableFields);
    }
}
