package dev.portolan.members.view;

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
}
