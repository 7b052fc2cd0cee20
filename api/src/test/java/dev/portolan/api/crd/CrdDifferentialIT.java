package dev.portolan.api.crd;

import static dev.portolan.api.crd.ComparedServers.CRDS;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.schema.BundledYaml;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Sends the requests of {@code differential-cases.yaml} to Portolan and to a real kube-apiserver,
 * and compares status codes, causes, warnings and bodies.
 */
@Tag("slow")
class CrdDifferentialIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final JsonNode CASES =
            BundledYaml.load(CrdDifferentialIT.class, "differential-cases.yaml");
    private static final String GROUP = "crd-differential.example.com";
    private static final String DRY_RUN = "?dryRun=All";
    private static final List<String> CREATED = new ArrayList<>();

    private static TestApiServer portolan;
    private final ComparedServers servers = newServers();

    private static ComparedServers newServers() {
        return new ComparedServers(ApiTarget.of(portolan), REFERENCE.target());
    }

    /**
     * kube-apiserver delays creates by 2 s for the first 5 s of a definition, so they start early.
     */
    @BeforeAll
    static void defineKinds() {
        portolan = TestApiServer.ofFederation();
        ComparedServers servers = newServers();
        CASES.required("objects")
                .forEachEntry((plural, cases) ->
                        define(servers, withSpec(plural, cases.required("schema"))));
        CASES.required("stories")
                .forEachEntry((plural, story) ->
                        define(servers, definition(plural, story.required("definition"))));
        CREATED.forEach(name -> servers.awaitCondition(name, "Established"));
        assertThat(servers.differences()).isEmpty();
    }

    private static void define(ComparedServers servers, ObjectNode definition) {
        CREATED.add(definition.at("/metadata/name").asText());
        servers.send("POST", CRDS, definition.toString());
    }

    @AfterAll
    static void deleteKinds() {
        CREATED.forEach(name -> REFERENCE.target().send("DELETE", CRDS + "/" + name, ""));
        portolan.close();
    }

    @AfterEach
    void responsesAgree() {
        assertThat(servers.requestCount()).isPositive();
        assertThat(servers.differences()).isEmpty();
    }

    /** Returns a valid definition, changed by a merge patch. */
    private static ObjectNode definition(String plural, JsonNode patch) {
        ObjectNode base = CASES.required("base").deepCopy();
        base.withObject("/metadata").put("name", plural + "." + GROUP);
        base.withObject("/spec").put("group", GROUP);
        base.withObject("/spec/names").put("plural", plural).put("kind", "K" + plural);
        merge(base, patch);
        return base;
    }

    private static void merge(ObjectNode target, JsonNode patch) {
        patch.forEachEntry((name, value) -> {
            if (value.isNull()) {
                target.remove(name);
            } else if (value.isObject() && target.get(name) instanceof ObjectNode child) {
                merge(child, value);
            } else {
                target.set(name, value);
            }
        });
    }

    private static ObjectNode withSpec(String plural, JsonNode schemaOfSpec) {
        ObjectNode definition = definition(plural, Document.empty().node());
        definition
                .withObject("/spec/versions/0/schema/openAPIV3Schema/properties")
                .set("spec", schemaOfSpec);
        return definition;
    }

    private static String object(String plural, String name, JsonNode spec) {
        return """
        {"apiVersion": "%s/v1", "kind": "K%s", "metadata": {"name": "%s"}, "spec": %s}\
        """
                .formatted(GROUP, plural, name, spec);
    }

    private static String collection(String plural) {
        return "/apis/" + GROUP + "/v1/namespaces/default/" + plural;
    }

    @Test
    void definitions() {
        for (JsonNode patch : CASES.required("definitions")) {
            createWithoutStoring(patch, definition("trials", patch));
        }
        for (JsonNode schema : CASES.required("schemasOfSpec")) {
            createWithoutStoring(schema, withSpec("trials", schema));
        }
        for (JsonNode schema : CASES.required("rootSchemas")) {
            ObjectNode definition = withSpec("trials", schema);
            definition.withObject("/spec/versions/0/schema").set("openAPIV3Schema", schema);
            createWithoutStoring(schema, definition);
        }
        for (JsonNode patch : CASES.required("versions")) {
            ObjectNode definition = definition("trials", Document.empty().node());
            merge(definition.withObject("/spec/versions/0"), patch);
            createWithoutStoring(patch, definition);
        }
    }

    private void createWithoutStoring(JsonNode label, ObjectNode definition) {
        servers.compare(
                label.toString(),
                server -> server.send("POST", CRDS + DRY_RUN, definition.toString()),
                json -> json);
    }

    @Test
    void objects() {
        CASES.required("objects")
                .forEachEntry((plural, cases) -> {
                    for (JsonNode spec : cases.required("specs")) {
                        servers.send(
                                "POST", collection(plural) + DRY_RUN, object(plural, "a", spec));
                    }
                    if (cases.has("stored")) {
                        servers.send(
                                "POST",
                                collection(plural),
                                object(plural, "a", cases.get("stored")));
                    }
                    for (JsonNode patch : cases.path("patches")) {
                        servers.send(
                                "PATCH",
                                collection(plural) + "/a" + DRY_RUN,
                                "{\"spec\": " + patch + "}");
                    }
                });
    }

    @Test
    void repeatedFields() {
        String maps = "/api/v1/namespaces/default/configmaps";
        String yaml =
                "apiVersion: v1\n"
                        + "kind: ConfigMap\n"
                        + "metadata: {name: repeated}\n"
                        + "data: {a: b}\n"
                        + "data:\n"
                        + "  c: d\n"
                        + "  c: e\n";
        String json = "{\"data\": {\"a\": \"b\", \"a\": \"c\"}}";
        Map<String, String> patches =
                Map.of(
                        "apply-patch+yaml", yaml,
                        "merge-patch+json", json,
                        "strategic-merge-patch+json", json,
                        "json-patch+json",
                                "[{\"op\": \"add\", \"path\": \"/a\", \"path\": \"/data\","
                                        + " \"value\": {\"f\": \"g\"}}]");
        List<String> queries =
                Stream.of("Strict", "Warn", "Ignore")
                        .map(mode -> DRY_RUN + "&fieldManager=m&fieldValidation=" + mode)
                        .toList();
        for (String query : queries) {
            servers.send("POST", maps + query, Map.of("Content-Type", "application/yaml"), yaml);
        }
        servers.send("POST", maps, "{\"metadata\": {\"name\": \"repeated\"}}");
        for (String query : queries) {
            patches.forEach((type, body) ->
                    servers.send(
                            "PATCH",
                            maps + "/repeated" + query,
                            Map.of("Content-Type", "application/" + type),
                            body));
        }
        servers.send("DELETE", maps + "/repeated", "");
    }

    @Test
    void stories() {
        CASES.required("stories")
                .forEachEntry((plural, story) ->
                        story.required("steps").forEach(step -> run(plural, step)));
    }

    private void run(String plural, JsonNode step) {
        UnaryOperator<String> expand =
                text ->
                        text.replace("$CRD", CRDS + "/" + plural + "." + GROUP)
                                .replace("$ALL", CRDS)
                                .replaceAll(
                                        "\\$(v\\w+)",
                                        "/apis/" + GROUP + "/$1/namespaces/default/" + plural)
                                .replace("$GROUP", GROUP);
        String[] request = expand.apply(step.required("do").asText()).split(" ", 2);
        String body = step.has("body") ? expand.apply(step.get("body").toString()) : "";
        String type =
                request[0].equals("PATCH") ? "application/merge-patch+json" : "application/json";
        Map<String, String> headers =
                Map.of(
                        "Content-Type", step.path("type").asText(type),
                        "Accept", step.path("accept").asText("application/json"));
        if (step.has("until")) {
            String text = expand.apply(step.get("until").asText());
            servers.awaitBoth(server ->
                    server.send(request[0], request[1], headers, body).text().contains(text));
        }
        servers.compare(
                step.toString(),
                server -> server.send(request[0], request[1], headers, body),
                json -> json.at(expand.apply(step.path("compare").asText())));
    }
}
