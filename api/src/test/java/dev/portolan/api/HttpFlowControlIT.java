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
import org.junit.jupiter.api.Tag;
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
 * Tests per-user flow control and response streaming through the HTTP API. A user who holds the
 * maximum of 500 watches and reads none of them must be throttled while other users are still
 * served. Three large ConfigMaps fill the output buffers and make lists span several chunks.
 */
@Tag("slow")
class HttpFlowControlIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static TestApiServer server;

    @BeforeAll
    static void start() {
        server = TestApiServer.ofFederation();
        try (var admin = new TestApiClient(server, HttpVersion.HTTP_2)) {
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
                        CONFIG_MAPS,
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
    void stalledWatchesDoNotAffectOtherUsers() {
        try (var mallory = new TestApiClient(server, HttpVersion.HTTP_2);
                var other = new TestApiClient(server, HttpVersion.HTTP_2)) {
            List<HttpClientResponse> watches =
                    Stream.generate(() ->
                                    TestApiClient.await(
                                            mallory.getWithoutReadingBody(
                                                    CONFIG_MAPS + "?watch=1",
                                                    headersFor("mallory"))))
                            .limit(500)
                            .toList();
            assertThat(watches).allMatch(watch -> watch.statusCode() == 200);

            TestApiClient.Response throttled =
                    other.get(CONFIG_MAPS + "?watch=1", headersFor("mallory"));
            assertThat(throttled.code()).isEqualTo(429);
            assertThat(throttled.headers()).containsKey("retry-after");
            assertThat(throttled.text()).contains("too many open watches");
            assertThat(other.get(CONFIG_MAPS, headersFor("alice")).json().items("items"))
                    .hasSize(3);

            watches.forEach(watch -> watch.request().reset());
            await().atMost(TIMEOUT).until(() -> server.store().openWatches() == 0);
            assertThat(other.get(CONFIG_MAPS, headersFor("mallory")).json().items("items"))
                    .hasSize(3);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void streamsLargeListInCompressedChunks(HttpVersion version) throws IOException {
        try (var client = new TestApiClient(server, version)) {
            HttpClientResponse response =
                    TestApiClient.await(
                            client.getWithoutReadingBody(
                                    CONFIG_MAPS,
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
                            new ByteArrayInputStream(TestApiClient.await(body).getBytes()))) {
                assertThat(Document.parse(text.readAllBytes()).items("items")).hasSize(3);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/html", ";"})
    void rejectsUnsupportedAcceptHeaderBeforeWriting(String accept) {
        try (var client = new TestApiClient(server, HttpVersion.HTTP_2)) {
            assertThat(
                            client.request(
                                            HttpMethod.POST,
                                            CONFIG_MAPS,
                                            Map.of(
                                                    "Authorization",
                                                    "Bearer alice",
                                                    "Accept",
                                                    accept),
                                            "{\"metadata\":{\"name\":\"new\"}}")
                                    .code())
                    .isEqualTo(406);
            assertThat(client.get(CONFIG_MAPS + "/new").code()).isEqualTo(404);
        }
    }

    private static Map<String, String> headersFor(String user) {
        return Map.of("Authorization", "Bearer " + user);
    }
}
