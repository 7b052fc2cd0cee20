package dev.portolan.members.view;
import io.vertx.core.http.HttpServerResponse;
import java.util.Optional;
import dev.portolan.members.FederationUid;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberCredentials;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.members.connect.LoopbackClients;
import dev.portolan.model.cluster.ClusterName;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.Map;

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
String item = "{\"timestamp\": \"2026-05-01T12:00:00Z\", \"metadata\": {\"name\": \"%s\"}},".formatted("x".repeat(2 << 20));
Vertx vertx = Vertx.vertx();
int port = vertx.createHttpServer().requestHandler(request -> {
request.response().setChunked(true).write("{\"items\": [");
repeat(request.response(), item);
}).listen(0, "127.0.0.1").await().actualPort();
var anonymous = new MemberCredentials(Optional.empty(), Optional.empty(), Optional.empty());
try (var clients = new MemberClientFactory(Duration.ofSeconds(5));
 var connection = new MemberConnection(member, clients.open("http://127.0.0.1:" + port, anonymous), Duration.ofSeconds(5));
 var client = LoopbackClients.streaming(vertx, member, port)) {
var reader = new ResourceMetricsReader(_ -> new MemberLink(client, connection, new FederationUid("ours")), Duration.ZERO);

assertThatThrownBy(() -> reader.usage(member)).hasMessageContaining("the list of metrics exceeds");
} finally {
vertx.close().await();
}
}

private static void repeat(HttpServerResponse response, String text) {
response.write(text).onSuccess(_ -> repeat(response, text));
}
}
