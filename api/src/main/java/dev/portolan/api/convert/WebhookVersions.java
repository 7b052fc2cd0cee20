package dev.portolan.api.convert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.patch.ApiVersions;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;

/**
 * The versions of a kind with a conversion webhook. A version that the definition no longer has
 * counts as that of the request.
 */
record WebhookVersions(ServedKind kind, List<List<String>> ignored) implements ApiVersions {
    @Override
    public Schema schemaOf(String apiVersion) {
        return schemas().getOrDefault(apiVersion, kind.schema());
    }

    @Override
    public String layoutOf(String apiVersion) {
        return schemas().containsKey(apiVersion) ? apiVersion : kind.apiVersion();
    }

    @Override
    public JsonNode convert(JsonNode object, String from, String to) {
        if (object.isEmpty()) {
            return object;
        }
        ObjectNode typed =
                object.<ObjectNode>deepCopy()
                        .put("apiVersion", layoutOf(from))
                        .put("kind", kind.kind());
        return kind.conversionWebhook()
                .orElseThrow()
                .convert(Document.wrap(typed), layoutOf(to))
                .node();
    }

    @Override
    public List<List<String>> ignoredFields(String apiVersion) {
        return ignored;
    }

    private Map<String, Schema> schemas() {
        return kind.applied().orElseThrow().definition().mergeSchemas();
    }
}
