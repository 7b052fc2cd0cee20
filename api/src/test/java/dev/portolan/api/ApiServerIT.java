package dev.portolan.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.StoreException;

import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

class ApiServerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    static TestApiServer server;
    TestApiClient client;

    @BeforeAll
    static void start() {
        server = TestApiServer.of(new InstrumentedStore(20));
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void connect() {
        client = new TestApiClient(server, HttpVersion.HTTP_2);
    }

    @AfterEach
    void disconnect() {
        server.store().recover();
        client.delete(CONFIG_MAPS);
        client.close();
    }

    @Test
    void anonymousClientCanReadOnlyVersionAndHealth() {
        for (String publicPath : new String[] {"/version", "/healthz", "/livez", "/readyz"}) {
            assertThat(client.get(publicPath, Map.of()).code()).as(publicPath).isEqualTo(200);
        }
        for (String protectedPath :
                new String[] {"/api", "/apis", CONFIG_MAPS, "/openapi/v3", "/nothing"}) {
            TestApiClient.Response response = client.get(protectedPath, Map.of());
            assertThat(response.code()).as(protectedPath).isEqualTo(403);
            assertThat(response.json().text("reason")).isEqualTo("Forbidden");
        }
        assertThat(client.get("/api", Map.of("Authorization", "Bearer guessed")).code())
                .isEqualTo(401);
    }

    @Test
    void impersonationRequiresPermissionAndUserName() {
        Map<String, String> asEve =
                Map.of(
                        "Authorization",
                        "Bearer " + TestApiServer.ADMIN_TOKEN,
                        "Impersonate-User",
                        "eve");
        assertThat(client.get("/api", asEve).code()).isEqualTo(200);
        assertThat(client.get(CONFIG_MAPS, asEve).code()).isEqualTo(403);

        var asAccount = new HashMap<>(asEve);
        asAccount.put("Impersonate-User", "system:serviceaccount:shop:ci");
        asAccount.put("Content-Type", "application/json");
        assertThat(
                        client.request(
                                        HttpMethod.POST,
                                        "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                                        asAccount,
                                        "{}")
                                .json()
                                .toJson())
                .contains("system:serviceaccounts:shop");

        Map<String, String> groupWithoutUser =
                Map.of(
                        "Authorization",
                        "Bearer " + TestApiServer.ADMIN_TOKEN,
                        "Impersonate-Group",
                        "system:masters");
        assertThat(client.get(CONFIG_MAPS, groupWithoutUser).code()).isEqualTo(400);
        assertThat(client.get(CONFIG_MAPS, Map.of("Impersonate-User", "operator")).code())
                .as("an anonymous client")
                .isEqualTo(403);
    }

    @Test
    void rejectsAnonymousRequestWithoutWaitingForBody() {
        for (HttpVersion version : new HttpVersion[] {HttpVersion.HTTP_1_1, HttpVersion.HTTP_2}) {
            try (TestApiClient anonymous = new TestApiClient(server, version)) {
                assertThat(anonymous.postAnonymouslyWithoutSendingBody(CONFIG_MAPS)).isEqualTo(403);
            }
        }
    }

    @Test
    void supportsHttp2AndGzip() {
        TestApiClient.Response response =
                client.get(
                        "/openapi/v3/api/v1",
                        Map.of(
                                "Authorization",
                                "Bearer " + TestApiServer.ADMIN_TOKEN,
                                "Accept-Encoding",
                                "gzip"));
        assertThat(response.version()).isEqualTo(HttpVersion.HTTP_2);
        assertThat(response.headers()).containsEntry("content-encoding", "gzip");
    }

    @Test
    void watchSendsExistingObjectsThenChanges() {
        createConfigMap("before", "tier: edge");
        try (TestApiClient.OpenWatch watch = client.watch(CONFIG_MAPS + "?watch=1")) {
            createConfigMap("after", "");
            client.delete(CONFIG_MAPS + "/before");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(watch.eventSummaries())
                                    .containsExactly(
                                            "ADDED before", "ADDED after", "DELETED before"));
        }
    }

    @Test
    void watchReportsObjectsEnteringAndLeavingSelector() {
        createConfigMap("moving", "tier: edge");
        try (TestApiClient.OpenWatch watch =
                client.watch(CONFIG_MAPS + "?watch=true&labelSelector=tier%3Dedge")) {
            setTierLabel("moving", "middle");
            setTierLabel("moving", "edge");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(watch.eventSummaries())
                                    .containsExactly(
                                            "ADDED moving", "DELETED moving", "ADDED moving"));
        }
    }

    @Test
    void watchResumesFromResourceVersion() {
        createConfigMap("one", "");
        String revision = client.get(CONFIG_MAPS).json().text("metadata", "resourceVersion");
        createConfigMap("two", "");
        try (TestApiClient.OpenWatch watch =
                client.watch(CONFIG_MAPS + "?watch=1&resourceVersion=" + revision)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(watch.eventSummaries()).containsExactly("ADDED two"));
        }
    }

    @Test
    void watchFromCompactedRevisionGetsGoneError() {
        for (int i = 0; i < 30; i++) {
            createConfigMap("filler-" + i, "");
        }
        try (TestApiClient.OpenWatch watch =
                client.watch(CONFIG_MAPS + "?watch=1&resourceVersion=2")) {
            await().atMost(TIMEOUT).until(() -> !watch.events().isEmpty());
            assertThat(watch.events().getFirst().text("type")).isEqualTo("ERROR");
            assertThat(watch.events().getFirst().at("object", "code").asInt()).isEqualTo(410);
        }
    }

    @Test
    void watchBookmarksEndOfInitialEventsAndHonorsTimeout() {
        createConfigMap("one", "");
        try (TestApiClient.OpenWatch watch =
                client.watch(
                        CONFIG_MAPS
                                + "?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true"
                                + "&timeoutSeconds=1")) {
            await().atMost(TIMEOUT)
                    .until(() -> server.store().openWatches() == 0 && watch.events().size() == 2);
            assertThat(watch.eventSummaries().getFirst()).isEqualTo("ADDED one");
            assertThat(
                            watch.events()
                                    .getLast()
                                    .text(
                                            "object",
                                            "metadata",
                                            "annotations",
                                            "k8s.io/initial-events-end"))
                    .isEqualTo("true");
        }
    }

    @Test
    void watchWorksOverWebSocket() {
        createConfigMap("before", "");
        try (TestApiClient.OpenWatch watch = client.watchOverWebSocket(CONFIG_MAPS + "?watch=1")) {
            createConfigMap("after", "");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(watch.eventSummaries())
                                    .containsExactly("ADDED before", "ADDED after"));
        }
        await().atMost(TIMEOUT).until(() -> server.store().openWatches() == 0);
    }

    @Test
    void releasesWatchWhenClientDisconnects() {
        for (HttpVersion version : new HttpVersion[] {HttpVersion.HTTP_1_1, HttpVersion.HTTP_2}) {
            try (TestApiClient other = new TestApiClient(server, version)) {
                TestApiClient.OpenWatch watch = other.watch(CONFIG_MAPS + "?watch=1");
                await().atMost(TIMEOUT).until(() -> server.store().openWatches() == 1);
                watch.close();
                await().atMost(TIMEOUT).until(() -> server.store().openWatches() == 0);
            }
        }
    }

    @Test
    void servesLocalReadsWithWarningWithoutQuorum() {
        createConfigMap("there", "");
        server.store().failWith(StoreException.Reason.UNAVAILABLE);
        TestApiClient.Response read = client.get(CONFIG_MAPS + "/there");
        assertThat(read.code()).isEqualTo(200);
        assertThat(read.headers().get("warning")).startsWith("299 - \"no quorum");

        TestApiClient.Response write = client.post(CONFIG_MAPS, configMap("more", ""));
        assertThat(write.code()).isEqualTo(503);
        assertThat(write.headers()).containsEntry("retry-after", "1");
        assertThat(client.get("/readyz", Map.of()).code()).isEqualTo(500);
    }

    @Test
    void reportsAmbiguousWriteAsGatewayTimeout() {
        server.store().failWith(StoreException.Reason.AMBIGUOUS);
        TestApiClient.Response response = client.post(CONFIG_MAPS, configMap("more", ""));
        assertThat(response.code()).isEqualTo(504);
        assertThat(response.json().text("message")).contains("may or may not have been made");
    }

    @Test
    void rejectsOversizedBody() {
        TestApiClient.Response response = client.post(CONFIG_MAPS, "x".repeat(4 << 20));
        assertThat(response.code()).isEqualTo(413);
    }

    private void createConfigMap(String name, String labels) {
        assertThat(client.post(CONFIG_MAPS, configMap(name, labels)).code()).isEqualTo(201);
    }

    private void setTierLabel(String name, String tier) {
        TestApiClient.Response response =
                client.request(
                        HttpMethod.PATCH,
                        CONFIG_MAPS + "/" + name,
                        Map.of(
                                "Authorization",
                                "Bearer " + TestApiServer.ADMIN_TOKEN,
                                "Content-Type",
                                "application/merge-patch+json"),
                        "{\"metadata\":{\"labels\":{\"tier\":\"" + tier + "\"}}}");
        assertThat(response.code()).isEqualTo(200);
    }

    private static String configMap(String name, String labels) {
        String entries = labels.isEmpty() ? "" : "\"" + labels.replace(": ", "\":\"") + "\"";
        return "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\""
                + name
                + "\",\"labels\":{"
                + entries
                + "}}}";
    }
}
