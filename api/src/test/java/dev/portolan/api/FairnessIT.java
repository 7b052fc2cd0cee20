package dev.portolan.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.resource.Document;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Tests per-user flow control and response streaming through the HTTP API.
 */
class FairnessIT {
    private static final String MAPS = "/api/v1/namespaces/default/configmaps";
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static RunningServer server;

    @BeforeAll
    static void start() {
        server = RunningServer.ofFederation();
        try (var admin = new ApiClient(server, HttpVersion.HTTP_2)) {
            assertThat(
                            admin.post(
                                            "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings",
                                            """
                                            {"metadata": {"name": "tenants"}, "subjects": [{"kind": "Group", "name": "tenants"}],
                                             "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "edit"}}
                                            """)
                                    .code())
                    .isEqualTo(201);
            for (int i = 0; i < 3; i++) {
                admin.post(
                        MAPS,
                        "{\"metadata\":{\"name\":\"m%d\"},\"data\":{\"k\":\"%s\"}}"
                                .formatted(i, "x".repeat(600_000)));
            }
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void unreadWatchesCostOnlyTheirUser() {
        try (var mallory = new ApiClient(server, HttpVersion.HTTP_2);
                var other = new ApiClient(server, HttpVersion.HTTP_2)) {
            List<HttpClientResponse> watches =
                    Stream.generate(() ->
                                    ApiClient.await(
                                            mallory.stall(MAPS + "?watch=1", as("mallory"))))
                            .limit(500)
                            .toList();
            assertThat(watches).allMatch(watch -> watch.statusCode() == 200);

            ApiClient.Reply refused = other.get(MAPS + "?watch=1", as("mallory"));
            assertThat(refused.code()).isEqualTo(429);
            assertThat(refused.headers()).containsKey("retry-after");
            assertThat(refused.text()).contains("too many open watches");
            assertThat(other.get(MAPS, as("alice")).json().items("items")).hasSize(3);

            watches.forEach(watch -> watch.request().reset());
            await().atMost(PATIENCE).until(() -> server.store().watches() == 0);
            assertThat(other.get(MAPS, as("mallory")).json().items("items")).hasSize(3);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void sendsALargeListInCompressedParts(HttpVersion version) throws IOException {
        try (var client = new ApiClient(server, version)) {
            HttpClientResponse response =
                    ApiClient.await(
                            client.stall(
                                    MAPS,
                                    Map.of(
                                            "Authorization",
                                            "Bearer trudy",
                                            "Accept-Encoding",
                                            "gzip")));
            Future<Buffer> body = response.body();
            response.resume();
            assertThat(response.getHeader("Content-Length")).isNull();
            try (var text =
                    new GZIPInputStream(
                            new ByteArrayInputStream(ApiClient.await(body).getBytes()))) {
                assertThat(Document.parse(text.readAllBytes()).items("items")).hasSize(3);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/html", ";"})
    void refusesAnAcceptHeaderBeforeItWrites(String accept) {
        try (var client = new ApiClient(server, HttpVersion.HTTP_2)) {
            assertThat(
                            client.request(
                                            HttpMethod.POST,
                                            MAPS,
                                            Map.of(
                                                    "Authorization",
                                                    "Bearer alice",
                                                    "Accept",
                                                    accept),
                                            "{\"metadata\":{\"name\":\"new\"}}")
                                    .code())
                    .isEqualTo(406);
            assertThat(client.get(MAPS + "/new").code()).isEqualTo(404);
        }
    }

    private static Map<String, String> as(String user) {
        return Map.of("Authorization", "Bearer " + user);
    }
}
