package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Splitter;

import dev.portolan.api.schema.column.PrinterColumn;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One version of a kind that an API server serves, with its discovery information, schema and
 * printer columns.
 *
 * @param type the API group and plural name
 * @param names the singular name, short names, categories and list kind
 * @param namespaced true if the objects are namespace-scoped
 * @param origin whether the kind is built in or defined by a CRD
 * @param hasStatus true if the kind has a {@code status} subresource
 * @param scale the field paths of the {@code scale} subresource, if the kind has one
 * @param columns the columns of {@code kubectl get}
 * @param definitionName the name of the schema in OpenAPI documents
 * @param description the summary that {@code kubectl explain} shows
 * @param applied present if an applied CustomResourceDefinition defines the kind
 */
@RecordBuilder
public record ServedKind(
        ResourceType type,
        String version,
        String kind,
        Names names,
        boolean namespaced,
        Origin origin,
        boolean hasStatus,
        Optional<ScalePaths> scale,
        List<PrinterColumn> columns,
        String definitionName,
        String description,
        Schema schema,
        Optional<AppliedVersion> applied)
        implements ServedKindBuilder.With {

    /** The source of a kind's schema, which determines patching and defaulting. */
    public enum Origin {
        /**
         * A built-in Kubernetes kind. Supports all patch types, and is stored without schema
         * defaults.
         */
        BUILT_IN,
        /**
         * The Service kind of a simulated member, whose controller allocates and stores addresses.
         */
        BUILT_IN_WITH_ALLOCATOR,
        /**
         * A kind defined by a CRD. Does not support strategic merge patch, and is stored with
         * schema defaults.
         */
        CUSTOM,

        /** A kind that the control cluster reads from its members, and never stores. */
        VIEW
    }

    /**
     * The alternative names of a kind.
     *
     * @param categories the kubectl categories that include the kind, such as {@code all}
     */
    public record Names(
            String singular, List<String> shortNames, List<String> categories, String listKind) {
        public Names {
            shortNames = List.copyOf(shortNames);
            categories = List.copyOf(categories);
        }
    }

    /**
     * The field paths behind the {@code scale} subresource, such as {@code .spec.replicas}.
     *
     * @param labelSelector the path of the selector, which may be a string or an object; empty if
     *     there is none
     */
    public record ScalePaths(String specReplicas, String statusReplicas, String labelSelector) {
        /** Returns the desired count of an object, which is 1 if it has none. */
        public int desiredReplicas(Document object) {
            return object.at(
                            Splitter.on('.')
                                    .omitEmptyStrings()
                                    .splitToStream(specReplicas)
                                    .toArray(String[]::new))
                    .asInt(1);
        }
    }

    public ServedKind {
        columns = List.copyOf(columns);
    }

    /** Returns a copy with one more printer column. */
    public ServedKind withColumn(PrinterColumn column) {
        return withColumns(Stream.concat(columns.stream(), Stream.of(column)).toList());
    }

    public String group() {
        return type.group();
    }

    public String plural() {
        return type.plural();
    }

    /** Returns the group version, such as {@code apps/v1}, or {@code v1} for the core group. */
    public String apiVersion() {
        return group().isEmpty() ? version : group() + "/" + version;
    }

    /** Returns the URL path of an object, or of its collection if the key has no name. */
    public String pathOf(ResourceKey key) {
        return (group().isEmpty() ? "/api/" : "/apis/")
                + apiVersion()
                + (key.namespace().isNone() ? "" : "/namespaces/" + key.namespace().name())
                + "/"
                + plural()
                + (key.name().isEmpty() ? "" : "/" + key.name());
    }

    /**
     * Returns true for a kind such as TokenReview, whose objects are evaluated and never stored.
     */
    public boolean isReview() {
        return group().equals("authentication.k8s.io") || group().equals("authorization.k8s.io");
    }

    /** Returns true for a custom object without the replica count of its {@code scale}. */
    public boolean lacksReplicas(Document object) {
        return applied.isPresent()
                && !object.node()
                        .at(scale.orElseThrow().specReplicas().replace('.', '/'))
                        .isNumber();
    }

    public Optional<ConversionWebhook> conversionWebhook() {
        return applied.flatMap(own -> own.definition().webhook());
    }

    public boolean supportsStrategicMergePatch() {
        return origin != Origin.CUSTOM;
    }

    /**
     * Returns an object's table row, in column order. A cell that cannot be computed contains the
     * error.
     */
    public List<JsonNode> cells(Document object, Instant now) {
        return columns.stream().map(column -> cell(column, object, now)).toList();
    }

    private static JsonNode cell(PrinterColumn column, Document object, Instant now) {
        try {
            return column.cellFunction().compute(object, now);
        } catch (RuntimeException e) {
            // One malformed object must not fail the whole table.
            return TextNode.valueOf("<error: " + e.getMessage() + ">");
        }
    }
}
