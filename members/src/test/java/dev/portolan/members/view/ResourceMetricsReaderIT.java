package dev.portolan.members.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.FederationUid;
import dev.portolan.members.connect.LoopbackClients;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;

/** Tests the change from a member's metrics-server to its kubelets. */
@Timeout(60)
class ResourceMetricsReaderIT {
    private static final String SUMMARY =
            """
            {"node": {"cpu": {"time": "2026-05-01T12:00:00Z", "usageNanoCores": 5}}, "pods": []}
            """;

    @Test
    void theKubeletsStandInForAMetricsServerThatIsDown() throws InterruptedException {
        MemberUsage usage = read(503, 200);

        assertThat(usage.nodes()).hasSize(1);
        assertThat(usage.problems()).isEmpty();
    }

    @Test
    void ifTheKubeletsFailTooTheProblemBeginsWithMetricsServer() throws InterruptedException {
        assertThat(read(503, 403).problems())
                .singleElement()
                .asString()
                .startsWith("metrics-server is unavailable (HTTP 503), and there are no metrics");
    }

    @Test
    void aMetricsServerThatIsNotInstalledIsNoProblem() throws InterruptedException {
        assertThat(read(404, 403).problems())
                .singleElement()
                .asString()
                .startsWith("no metrics from node n1");
    }

    private static MemberUsage read(int metricsServerStatus, int kubeletStatus)
            throws InterruptedException {
        var member = new ClusterName("fra");
        Vertx vertx = Vertx.vertx();
        int port =
                vertx.createHttpServer()
                        .requestHandler(request -> {
                            if (request.path().contains("metrics.k8s.io")) {
                                request.response().setStatusCode(metricsServerStatus).end("no");
                            } else if (request.path().contains("/proxy/")) {
                                request.response().setStatusCode(kubeletStatus).end(SUMMARY);
                            } else {
                                request.response()
                                        .end("{\"items\": [{\"metadata\": {\"name\": \"n1\"}}]}");
                            }
                        })
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        try (var clients = new MemberClientFactory(LoopbackClients.TIMEOUT);
                var connection = LoopbackClients.connection(clients, member, port);
                var client = LoopbackClients.streaming(vertx, member, port)) {
            var link = new MemberLink(client, connection, new FederationUid("ours"));
            return new ResourceMetricsReader(_ -> link, Duration.ZERO).usage(member);
        } finally {
            vertx.close().await();
        }
    }
}
