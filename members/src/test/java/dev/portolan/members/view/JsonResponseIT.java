package dev.portolan.members.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.members.FederationUid;
import dev.portolan.members.connect.LoopbackClients;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerResponse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class JsonResponseIT {
    @Test
    @Timeout(60)
    void aTricklingBodyTimesOut() throws InterruptedException {
        var member = new ClusterName("fra");
        Vertx vertx = Vertx.vertx();
        int port =
                vertx.createHttpServer()
                        .requestHandler(request -> {
                            request.response().setChunked(true);
                            vertx.setPeriodic(20, _ -> request.response().write(" "));
                        })
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        try (var client = LoopbackClients.streaming(vertx, member, port);
                var response =
                        new JsonResponse(
                                member,
                                client.openStream("GET", "convert", Map.of(), new byte[0]))) {
            assertThatThrownBy(() -> response.document(Duration.ofMillis(200)))
                    .hasMessageContaining("too slowly");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    @Timeout(60)
    void metricsEndBeforeTheyFillTheHeap() {
        var member = new ClusterName("fra");
        String item =
                "{\"timestamp\": \"2026-05-01T12:00:00Z\", \"metadata\": {\"name\": \"%s\"}},"
                        .formatted("x".repeat(2 << 20));
        Vertx vertx = Vertx.vertx();
        int port =
                vertx.createHttpServer()
                        .requestHandler(request -> {
                            request.response().setChunked(true).write("{\"items\": [");
                            repeat(request.response(), item);
                        })
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        try (var clients = new MemberClientFactory(LoopbackClients.TIMEOUT);
                var connection = LoopbackClients.connection(clients, member, port);
                var client = LoopbackClients.streaming(vertx, member, port)) {
            var reader =
                    new ResourceMetricsReader(
                            _ -> new MemberLink(client, connection, new FederationUid("ours")),
                            Duration.ZERO);

            assertThatThrownBy(() -> reader.usage(member))
                    .hasMessageContaining("the list of metrics exceeds");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    @Timeout(60)
    void anObjectWithAHugeTreeEndsTheResponse() throws InterruptedException {
        var member = new ClusterName("fra");
        String nested = "{\"\":".repeat(500) + "0" + "}".repeat(500);
        Vertx vertx = Vertx.vertx();
        int port =
                vertx.createHttpServer()
                        .requestHandler(request ->
                                request.response()
                                        .end("{\"a\": " + Collections.nCopies(400, nested) + "}"))
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        try (var client = LoopbackClients.streaming(vertx, member, port);
                var response =
                        new JsonResponse(
                                member, client.openStream("GET", "pod", Map.of(), new byte[0]))) {
            assertThatThrownBy(response::document).hasMessageContaining("too much memory");
        } finally {
            vertx.close().await();
        }
    }

    @Test
    @Timeout(60)
    void ownersAreCachedUpToASizeAndUnknownKindsStopCausingDiscoveries()
            throws InterruptedException {
        var member = new ClusterName("fra");
        String resources =
                """
                {"groupVersion": "v1", "resources": [{"name": "pods", "kind": "Pod", "namespaced": true}]}\
                """;
        Multiset<String> requests = ConcurrentHashMultiset.create();
        Vertx vertx = Vertx.vertx();
        int port =
                vertx.createHttpServer()
                        .requestHandler(request -> {
                            String name = request.path().replaceFirst(".*/", "");
                            requests.add(name);
                            request.response()
                                    .end(
                                            request.path().contains("/pods/")
                                                    ? "{\"metadata\": {\"name\": \"%s\", \"uid\": \"%s\"}}"
                                                            .formatted("x".repeat(2 << 20), name)
                                                    : resources);
                        })
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        try (var clients = new MemberClientFactory(LoopbackClients.TIMEOUT);
                var connection = LoopbackClients.connection(clients, member, port);
                var client = LoopbackClients.streaming(vertx, member, port)) {
            var owners =
                    new OwnerChains(
                            new MemberLink(client, connection, new FederationUid("ours")),
                            Optional.empty());

            for (int i = 0; i < 50; i++) {
                assertThat(owners.templateOf(eventAbout("Unknown" + i, "a"))).isEmpty();
            }
            assertThat(requests.count("v1")).isEqualTo(32);

            for (String pod : List.of("a", "a", "b", "c", "d", "e", "a")) {
                assertThat(owners.templateOf(eventAbout("Pod", pod))).isEmpty();
            }
            assertThat(requests.count("a")).isEqualTo(2);
        } finally {
            vertx.close().await();
        }
    }

    private static Document eventAbout(String kind, String name) {
        return Document.parse(
                """
                {"kind": "Event", "metadata": {"namespace": "shop"},
                 "involvedObject": {"apiVersion": "v1", "kind": "%s", "name": "%2$s", "uid": "%2$s"}}
                """
                        .formatted(kind, name));
    }

    private static void repeat(HttpServerResponse response, String text) {
        response.write(text).onSuccess(_ -> repeat(response, text));
    }
}
