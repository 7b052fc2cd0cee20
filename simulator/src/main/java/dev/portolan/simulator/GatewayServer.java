package dev.portolan.simulator;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The gateway of a simulated member cluster: an HTTP server that answers other members' probes at
 * {@code /healthz}.
 */
final class GatewayServer implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpServer server;

    private GatewayServer(HttpServer server) {
        this.server = server;
    }

    /** Starts a gateway on an ephemeral port. Blocks, so it must not be called on an event loop. */
    static GatewayServer start(Vertx vertx, String address) {
        HttpServer server =
                vertx.createHttpServer()
                        .requestHandler(request -> {
                            boolean isHealthCheck = "/healthz".equals(request.path());
                            request.response()
                                    .setStatusCode(isHealthCheck ? 200 : 404)
                                    .end(isHealthCheck ? "ok" : "not found");
                        });
        return new GatewayServer(
                server.listen(0, address)
                        .toCompletionStage()
                        .toCompletableFuture()
                        .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join());
    }

    int port() {
        return server.actualPort();
    }

    /**
     * @throws CompletionException if the server does not close within the timeout
     */
    @Override
    public void close() {
        server.close()
                .toCompletionStage()
                .toCompletableFuture()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
