package dev.portolan.replication.node;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A container runtime that serves only the CRI's {@code StopPodSandbox}, on a Unix socket. */
final class FakeRuntime implements AutoCloseable {
    /** The length of gRPC's prefix, and of the tag and the length of the request's only field. */
    private static final int ID_OFFSET = 7;

    final List<String> stopped = new CopyOnWriteArrayList<>();

    /** The message with which calls fail; empty if they succeed. */
    volatile String refusal = "";

    private final Vertx vertx = Vertx.vertx();

    FakeRuntime(Path socket) {
        vertx.createHttpServer()
                .requestHandler(request -> request.bodyHandler(body -> answer(request, body)))
                .listen(SocketAddress.domainSocketAddress(socket.toString()))
                .await();
    }

    private void answer(HttpServerRequest request, Buffer body) {
        var response = request.response();
        if (refusal.isEmpty() && request.path().endsWith("RuntimeService/StopPodSandbox")) {
            stopped.add(body.getString(ID_OFFSET, body.length()));
            response.putTrailer("grpc-status", "0").end(Buffer.buffer(new byte[5]));
        } else {
            response.putHeader("grpc-status", "2").putHeader("grpc-message", refusal).end();
        }
    }

    @Override
    public void close() {
        vertx.close().await();
    }
}
