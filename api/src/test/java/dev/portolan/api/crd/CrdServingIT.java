package dev.portolan.api.crd;

import static dev.portolan.api.crd.ComparedServers.CRDS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.schema.StoredCrd;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tests what needs a running server: watches, the background loop and real definitions. */
class CrdServingIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String DEFINITION = CRDS + "/widgets.example.com";
    private static final String WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";
    private static final ResourceType TYPE = new ResourceType("example.com", "widgets");
    private static final Map<String, String> MERGE_PATCH =
            Map.of("Content-Type", "application/merge-patch+json");

    private final InMemoryStore memory = new InMemoryStore();
    private final TestApiServer server = TestApiServer.of(new InstrumentedStore(memory));
    private final ApiTarget api = ApiTarget.of(server);

    @AfterEach
    void stop() {
        server.close();
        memory.close();
    }

    private void defineWidgets() {
        String definition =
                """
                {"metadata": {"name": "widgets.example.com"},
                 "spec": {"group": "example.com", "scope": "Namespaced",
                  "names": {"plural": "widgets", "kind": "Widget"},
                  "versions": [{"name": "v1", "served": true, "storage": true,
                                "schema": {"openAPIV3Schema": {"type": "object"}}}]}}
                """;
        assertThat(api.send("POST", CRDS, definition).code()).isEqualTo(201);
    }

    private void create(String collection, String name) {
        String object =
                "{\"apiVersion\": \"example.com/v1\", \"kind\": \"Widget\", \"metadata\":"
                        + " {\"name\": \""
                        + name
                        + "\"}}";
        assertThat(api.send("POST", collection, object).code()).isEqualTo(201);
    }

    /** Runs a watch until the server ends it, and returns its events. */
    private List<String> watchDuring(Runnable changes) {
        int others = server.store().openWatches();
        var response =
                CompletableFuture.supplyAsync(
                        () -> api.get(WIDGETS + "?watch=true"), Thread::startVirtualThread);
        await().atMost(TIMEOUT).until(() -> server.store().openWatches() > others);
        changes.run();
        return response.join()
                .text()
                .lines()
                .map(Document::parse)
                .map(event ->
                        event.text("type")
                                + " "
                                + event.optionalText("object", "metadata", "name")
                                        .orElse(event.text("object", "reason")))
                .toList();
    }

    @Test
    void aWatchEndsAfterTheLastObjectOfADeletedDefinition() {
        defineWidgets();
        create(WIDGETS, "a");

        List<String> events =
                watchDuring(() -> {
                    create(WIDGETS.replace("default", "portolan-system"), "elsewhere");
                    api.send("DELETE", DEFINITION, "");
                });

        assertThat(events).containsExactly("ADDED a", "DELETED a");
        assertThat(api.get(WIDGETS).code()).isEqualTo(404);
    }

    @Test
    void aWatchEndsWhenTheSpecChangesButNotWhenALabelDoes() {
        defineWidgets();
        String version = api.get(WIDGETS).json().text("metadata", "resourceVersion");

        List<String> events =
                watchDuring(() -> {
                    api.send(
                            "PATCH",
                            DEFINITION,
                            MERGE_PATCH,
                            "{\"metadata\": {\"labels\": {\"a\": \"b\"}}}");
                    create(WIDGETS, "before");
                    api.send(
                            "PATCH",
                            DEFINITION,
                            MERGE_PATCH,
                            "{\"spec\": {\"names\": {\"shortNames\": [\"w\"]}}}");
                    create(WIDGETS, "after");
                });

        assertThat(events).containsExactly("ADDED before");
        assertThat(api.get(WIDGETS + "?watch=true&resourceVersion=" + version).text())
                .contains("Expired")
                .doesNotContain("\"after\"");
    }

    @Test
    void anotherServerFinishesADeletionThatTheFirstCannot() {
        defineWidgets();
        create(WIDGETS, "a");
        server.store()
                .beforeWrite(writes -> {
                    if (writes.getFirst().key().type().equals(TYPE)) {
                        throw new StoreException(StoreException.Reason.UNAVAILABLE, "cut off");
                    }
                });
        api.send("DELETE", DEFINITION, "");
        assertThat(api.get(WIDGETS + "/a").code()).isEqualTo(200);

        try (TestApiServer _ = TestApiServer.of(new InstrumentedStore(memory))) {
            await().atMost(TIMEOUT).until(() -> api.get(DEFINITION).code() == 404);
        }

        assertThat(memory.types()).doesNotContain(TYPE);
    }

    @Test
    void establishesRealDefinitions() throws IOException {
        Path directory = ConformanceData.requireShared("data/manifests/crds");
        List<Document> definitions = definitionsIn(directory);

        for (Document definition : definitions) {
            ApiTarget.Response created =
                    api.send("POST", CRDS + "?fieldValidation=Strict", definition.toJson());
            assertThat(created.code()).as(created.text()).isEqualTo(201);
            Document stored = api.get(CRDS + "/" + definition.name()).json();
            assertThat(StoredCrd.hasCondition(stored, "Established"))
                    .as(definition.name())
                    .isTrue();
            String group = definition.text("spec", "group");
            String version =
                    api.get("/apis/" + group).json().text("preferredVersion", "groupVersion");
            assertThat(api.get("/openapi/v3/apis/" + version).code()).isEqualTo(200);
        }

        assertThat(definitions).hasSizeGreaterThan(20);
        assertThat(api.get("/openapi/v2").text()).contains("io.cert-manager.v1.Certificate");
    }

    private static List<Document> definitionsIn(Path directory) throws IOException {
        List<Document> definitions = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".yaml")).toList()) {
                for (JsonNode node :
                        new YAMLMapper()
                                .readerFor(JsonNode.class)
                                .<JsonNode>readValues(Files.readAllBytes(file))
                                .readAll()) {
                    if (node.path("apiVersion").asText().equals("apiextensions.k8s.io/v1")) {
                        definitions.add(Document.wrap((ObjectNode) node));
                    }
                }
            }
        }
        return definitions;
    }
}
