package dev.portolan.members.agent;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.function.BooleanSupplier;

/**
 * The agent's HTTP server for probes. It responds even while the API server is down, which shows
 * other members that pods still run here. At the limit, a new connection closes the oldest one of
 * the busiest address, so a flood neither exhausts the agent nor locks its peers out.
 */
public final class ProbeServer {
    static final int MAX_CONNECTIONS = 1024;
    private static final int IDLE_SECONDS = 30;

    /** Owned by the server's event loop. */
    private final SetMultimap<String, HttpConnection> byAddress =
            MultimapBuilder.hashKeys().linkedHashSetValues().build();

    private ProbeServer() {}

    /** Returns a server that does not listen yet. */
    public static HttpServer create(Vertx vertx, BooleanSupplier ready) {
        return vertx.createHttpServer(
                        new HttpServerOptions()
                                .setIdleTimeout(IDLE_SECONDS)
                                .setHttp2ClearTextEnabled(false))
                .connectionHandler(new ProbeServer()::accept)
                .requestHandler(request ->
                        request.response()
                                .setStatusCode(
                                        request.uri().equals("/readyz") && !ready.getAsBoolean()
                                                ? 503
                                                : 200)
                                .end());
    }

    private void accept(HttpConnection connection) {
        if (byAddress.size() >= MAX_CONNECTIONS) {
            Collection<HttpConnection> busiest =
                    Collections.max(
                            byAddress.asMap().values(), Comparator.comparingInt(Collection::size));
            HttpConnection oldest = busiest.iterator().next();
            busiest.remove(oldest);
            oldest.close();
        }
        String address = connection.remoteAddress().hostAddress();
        byAddress.put(address, connection);
        connection.closeHandler(_ -> byAddress.remove(address, connection));
    }
}
