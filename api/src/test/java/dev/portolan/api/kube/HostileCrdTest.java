package dev.portolan.api.kube;

import static dev.portolan.api.kube.CrdLifecycleTest.CRDS;
import static dev.portolan.api.kube.CrdLifecycleTest.WIDGETS;
import static dev.portolan.api.kube.CrdLifecycleTest.crd;
import static dev.portolan.api.kube.CrdLifecycleTest.widget;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.InProcessApiClient.Response;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Collections;

/** Tests that definitions and their objects cannot take unbounded time or memory. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostileCrdTest {
    private final InProcessApiClient api = new InProcessApiClient();

    private Response define(String schemaOfSpec) {
        return api.post(
                CRDS, crd("example.com", "widgets", "Widget", schemaOfSpec.replace('\'', '"')));
    }

    private Response create(String schemaOfSpec, String spec) {
        Response defined = define(schemaOfSpec);
        assertThat(defined.code()).as(defined.text("message")).isEqualTo(201);
        return api.post(WIDGETS, widget("v1", "'metadata': {'name': 'a'}, 'spec': " + spec));
    }

    private static String listOf(int count, String item) {
        return "[" + String.join(",", Collections.nCopies(count, item)) + "]";
    }

    private static void assertRefused(Response response, int code, String message) {
        assertThat(response.code()).isEqualTo(code);
        assertThat(response.text("message")).contains(message);
    }

    @Test
    void matchesABacktrackingPatternInLinearTime() {
        assertRefused(
                create(
                        "{'type': 'string', 'pattern': '^(.*a){20}$'}",
                        "\"" + "a".repeat(400) + "!\""),
                422,
                "should match");
    }

    @Test
    void refusesAPatternThatUnrollsToABillionInstructions() {
        assertRefused(
                define("{'type': 'string', 'pattern': '((a{1000}){1000}){1000}'}"),
                422,
                "too large");
    }

    @Test
    void chargesALargePatternForALongText() {
        assertRefused(
                create(
                        "{'type': 'string', 'pattern': '(a?){900}b'}",
                        "\"" + "a".repeat(1_000_000) + "\""),
                422,
                "steps");
    }

    @Test
    void stopsWhenAlternativesMultiplyWithItems() {
        String schema =
                "{'type': 'array', 'items': {'type': 'integer', 'allOf': "
                        + listOf(20_000, "{'minimum': 0}")
                        + "}}";

        assertRefused(create(schema, listOf(50_000, "1")), 422, "steps");
    }

    @Test
    void stopsWhenAnEnumMultipliesWithItems() {
        String schema =
                "{'type': 'array', 'items': {'type': 'integer', 'enum': "
                        + listOf(40_000, "0")
                        + "}}";

        assertRefused(create(schema, listOf(50_000, "1")), 422, "steps");
    }

    @Test
    void refusesDefaultsThatGrowExponentially() {
        String schema = "{'type': 'object'}";
        for (int level = 0; level < 9; level++) {
            schema =
                    "{'type': 'object', 'properties': {'a': {'type': 'array', 'default': %s, 'items': %s}}}"
                            .formatted(listOf(10, "{}"), schema);
        }

        assertRefused(create(schema, "{}"), 413, "defaults");
    }

    @Test
    void doesNotInflateAStoredObjectWithLaterDefaults() {
        String schema =
                "{'type': 'array', 'items': {'type': 'object', 'properties': {'a': {'type':"
                        + " 'string'}}}}";
        assertThat(create(schema, listOf(5_000, "{}")).code()).isEqualTo(201);
        String patch =
                """
                [{"op": "add", "value": "%s", "path":
                  "/spec/versions/0/schema/openAPIV3Schema/properties/spec/items/properties/a/default"}]
                """
                        .formatted("x".repeat(2_000));
        assertThat(
                        api.call(
                                        "PATCH",
                                        CRDS + "/widgets.example.com",
                                        "application/json-patch+json",
                                        patch)
                                .code())
                .isEqualTo(200);

        assertThat(api.get(WIDGETS + "/a").json().at("spec").get(0).isEmpty()).isTrue();
        assertThat(api.delete(WIDGETS + "/a", "").code()).isEqualTo(200);
    }

    @Test
    void stopsACubicRule() {
        String schema =
                "{'type': 'array', 'items': {'type': 'integer'}, 'x-kubernetes-validations':"
                        + " [{'rule': 'self.all(a, self.all(b, self.all(c, a == c)))'}]}";

        assertRefused(create(schema, listOf(5_000, "1")), 422, "cost");
    }

    @Test
    void refusesMoreRulesThanItWillCompile() {
        String rules = listOf(5_000, "{'rule': 'self > 0'}");

        assertRefused(
                define("{'type': 'integer', 'x-kubernetes-validations': " + rules + "}"),
                422,
                "1000 rules");
    }

    @Test
    void refusesADeepSchema() {
        String schema =
                "{'type': 'array', 'items': ".repeat(500) + "{'type': 'string'}" + "}".repeat(500);

        assertThat(define(schema).code()).isIn(400, 413);
    }

    @Test
    void refusesThousandsOfVersions() {
        ObjectNode definition =
                Document.parse(crd("example.com", "widgets", "Widget", "{\"type\": \"string\"}"))
                        .mutableCopy();
        ArrayNode versions = definition.withArray("/spec/versions");
        for (int i = 2; i < 3_000; i++) {
            versions.add(
                    ((ObjectNode) versions.get(0).deepCopy())
                            .put("name", "v" + i)
                            .put("storage", false));
        }

        assertRefused(api.post(CRDS, definition.toString()), 422, "at most 32 items");
    }

    @Test
    void refusesThousandsOfDefinitions() {
        store(2_000, "{}");

        assertRefused(define("{'type': 'string'}"), 422, "at most 2000");
    }

    @Test
    void refusesVersionsWhoseOpenApiDocumentsTogetherFillTheHeap() {
        store(160, "{\"spec\": {\"versions\": " + listOf(32, "{}") + "}}");

        assertRefused(define("{'type': 'string'}"), 422, "96 MiB");
    }

    @Test
    void refusesDefinitionsThatTogetherFillTheHeap() {
        store(12, "{\"spec\": " + listOf(99_000, "0") + "}");

        assertRefused(define("{'type': 'string'}"), 422, "96 MiB");
    }

    private void store(int count, String json) {
        Document content = Document.parse(json);
        for (int i = 0; i < count; i++) {
            api.store()
                    .write(
                            Write.create(
                                    ResourceKey.of(
                                            ResourceType.CUSTOM_RESOURCE_DEFINITIONS,
                                            "n" + i + ".example.com"),
                                    content));
        }
    }
}
