package dev.portolan.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.vertx.core.http.HttpVersion;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tests the graceful shutdown of the Kubernetes API. */
class ApiDrainIT {
    private static final Duration GRACE = Duration.ofMinutes(1);

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void refusesNewConnectionsAndAnswersTheWriteInFlight(HttpVersion version) throws Exception {
        var writing = new CompletableFuture<Void>();
        var mayCommit = new CompletableFuture<Void>();
        try (var server = TestApiServer.ofFederation();
                var client = new TestApiClient(server, version)) {
            URI url = URI.create(server.url());
            server.store()
                    .beforeWrite(_ -> {
                        writing.complete(null);
                        mayCommit.join();
                    });
            var response =
                    CompletableFuture.supplyAsync(
                            () ->
                                    client.post(
                                            "/api/v1/namespaces/default/configmaps",
                                            "{\"apiVersion\": \"v1\", \"kind\": \"ConfigMap\","
                                                    + " \"metadata\": {\"name\": \"late\"}}"),
                            Thread::startVirtualThread);
            writing.get(30, TimeUnit.SECONDS);

            Thread drain = Thread.startVirtualThread(() -> server.drain(GRACE));
            await().atMost(GRACE)
                    .untilAsserted(() ->
                            assertThatIOException()
                                    .isThrownBy(() ->
                                            new Socket(url.getHost(), url.getPort()).close()));
            assertThat(drain.isAlive()).isTrue();
            mayCommit.complete(null);

            assertThat(response.get(30, TimeUnit.SECONDS).code()).isEqualTo(201);
            assertThat(drain.join(GRACE.dividedBy(2))).isTrue();
        }
    }
}
