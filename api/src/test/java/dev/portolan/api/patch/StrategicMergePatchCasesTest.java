package dev.portolan.api.patch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.SchemaField;
import dev.portolan.api.schema.SchemaField.MergeRule;
import dev.portolan.api.schema.SchemaField.MergeRule.Strategy;
import dev.portolan.interpreters.patch.JsonEquality;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.model.fixture.ConformanceData;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs strategic merge patch cases recorded from kubectl or extracted from Kubernetes' tests.
 * Objects with a kind use the Pod schema, and the others use Kubernetes' test type {@code
 * MergeItem}. A patch without an expected result must be rejected.
 */
class StrategicMergePatchCasesTest {
    private static final String SUITE = "strategic-patch";

    private record PatchCase(String name, JsonNode original, JsonNode patch, JsonNode expected) {}

    @Test
    void appliesPatchesAsKubernetesDoes() {
        Schema mergeItem = schema(ConformanceData.sharedSuite(SUITE).path("schema"), "MergeItem");
        Schema pod = KindRegistry.member().byKind("v1", "Pod").orElseThrow().schema();
        List<String> failures = new ArrayList<>();
        List<PatchCase> patchCases = parseCases(ConformanceData.cases(SUITE));
        for (PatchCase patchCase : patchCases) {
            String mismatch =
                    findMismatch(patchCase.original().has("kind") ? pod : mergeItem, patchCase);
            if (!mismatch.isEmpty()) {
                failures.add(patchCase.name() + ": " + mismatch);
            }
        }
        int passed = patchCases.size() - failures.size();
        System.out.printf("conformance %s ran=%d passed=%d%n", SUITE, patchCases.size(), passed);
        assertThat(failures).isEmpty();
    }

    private static List<PatchCase> parseCases(List<JsonNode> cases) {
        List<PatchCase> patchCases = new ArrayList<>();
        for (JsonNode caseNode : cases) {
            String id = caseNode.path("id").asText();
            JsonNode original = orEmpty(caseNode.path("original"));
            JsonNode twoWay = caseNode.path("twoWayResult");
            JsonNode modified = twoWay.isMissingNode() ? caseNode.path("modified") : twoWay;
            if (caseNode.has("twoWayPatch")) {
                patchCases.add(
                        new PatchCase(
                                id + " (two-way)",
                                original,
                                caseNode.get("twoWayPatch"),
                                modified));
            }
            if (caseNode.has("threeWayPatch") && caseNode.has("result")) {
                patchCases.add(
                        new PatchCase(
                                id + " (three-way)",
                                orEmpty(caseNode.path("current")),
                                caseNode.get("threeWayPatch"),
                                caseNode.path("result")));
            }
        }
        return patchCases;
    }

    private static String findMismatch(Schema schema, PatchCase patchCase) {
        return switch (StrategicMergePatch.apply(schema, patchCase.original(), patchCase.patch())) {
            case PatchResult.Patched(var object) ->
                    patchCase.expected().isMissingNode()
                            ? "should have been refused, gave " + object
                            : JsonEquality.equal(object, patchCase.expected())
                                    ? ""
                                    : "gave " + object + ", expected " + patchCase.expected();
            case PatchResult.Rejected(var reason, var message) ->
                    patchCase.expected().isMissingNode() ? "" : reason + " " + message;
        };
    }

    private static JsonNode orEmpty(JsonNode node) {
        return node.isObject() ? node : JsonNodeFactory.instance.objectNode();
    }

    private static Schema schema(JsonNode types, String name) {
        return new Schema.Ref(name, () -> structure(types, types.path(name)), Optional.empty());
    }

    private static Schema structure(JsonNode types, JsonNode type) {
        LinkedHashMap<String, SchemaField> fields = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> entry : type.properties()) {
            fields.put(entry.getKey(), field(types, entry.getValue()));
        }
        return new ObjectSchema(fields, new LinkedHashSet<>(), Optional.empty(), false);
    }

    private static SchemaField field(JsonNode types, JsonNode node) {
        Set<String> strategies = Set.of(node.path("patchStrategy").asText().split(","));
        MergeRule rule =
                new MergeRule(
                        strategies.contains("merge")
                                ? Strategy.MERGE
                                : strategies.contains("replace")
                                        ? Strategy.REPLACE
                                        : Strategy.DEFAULT,
                        strategies.contains("retainKeys"),
                        node.path("patchMergeKey").asText());
        return new SchemaField(fieldSchema(types, node), "", Optional.empty(), rule);
    }

    private static Schema fieldSchema(JsonNode types, JsonNode node) {
        Schema text = Scalar.of(Scalar.Type.STRING);
        if (node.has("items") || (node.has("ref") && node.has("patchMergeKey"))) {
            String item = node.path("items").asText(node.path("ref").asText());
            Schema items = types.has(item) ? schema(types, item) : Scalar.of(Scalar.Type.INTEGER);
            return new ArraySchema(items, ArraySchema.ListType.ATOMIC, List.of());
        }
        if (node.has("ref")) {
            return schema(types, node.path("ref").asText());
        }
        return node.has("map")
                ? ObjectSchema.map(text, false)
                : node.has("raw") ? new Schema.Any(true) : text;
    }
}
