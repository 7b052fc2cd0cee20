package dev.portolan.members.agent;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.model.net.ConnectionShares;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;

import java.util.function.BooleanSupplier;

/**
 * The agent's HTTP server for probes. It responds even while the API server is down, which shows
 * other members that pods still run here. At the limit, a new connection closes the oldest one of
 * the busiest address, so a flood neither exhausts the agent nor locks its peers out.
 */
public final class ProbeServer {
    static final int MAX_CONNECTIONS = 1024;
    private static final int IDLE_SECONDS = 30;

    /** Parsed headers take twenty times their size. */
    private static final int MAX_HEADER_BYTES = 1024;

    /** So many responses fit into the kernel's buffer, even if the client reads none. */
    private static final int MAX_REQUESTS_PER_CONNECTION = 100;

    private final ConnectionShares<HttpConnection> connections =
            new ConnectionShares<>(MAX_CONNECTIONS);

    /** The requests of each connection. Owned by the server's event loop. */
    private final Multiset<HttpConnection> requests = HashMultiset.create();

    private ProbeServer() {}

    /** Returns a server that does not listen yet. */
    public static HttpServer create(Vertx vertx, BooleanSupplier ready) {
        var server = new ProbeServer();
        return vertx.createHttpServer(
                        new HttpServerOptions()
                                .setIdleTimeout(IDLE_SECONDS)
                                .setMaxHeaderSize(MAX_HEADER_BYTES)
                                .setHttp2ClearTextEnabled(false))
                .connectionHandler(server::accept)
                .requestHandler(request ->
                        server.respond(
                                request, !request.uri().equals("/readyz") || ready.getAsBoolean()));
    }

    private void accept(HttpConnection connection) {
        String address = connection.remoteAddress().hostAddress();
        connections.add(address, connection).ifPresent(HttpConnection::close);
        connection.closeHandler(_ -> {
            connections.remove(address, connection);
            requests.setCount(connection, 0);
        });
    }

    private void respond(HttpServerRequest request, boolean isOk) {
        int number = requests.add(request.connection(), 1) + 1;
        HttpServerResponse response = request.response().setStatusCode(isOk ? 200 : 503);
        if (number < MAX_REQUESTS_PER_CONNECTION) {
            response.end();
        } else if (number == MAX_REQUESTS_PER_CONNECTION) {
            response.putHeader("Connection", "close").end();
            request.connection().close();
        }
    }
}
