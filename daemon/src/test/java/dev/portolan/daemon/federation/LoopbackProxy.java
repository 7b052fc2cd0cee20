package dev.portolan.daemon.federation;

import dev.portolan.model.resource.Document;

import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.NetClient;

import java.net.URI;

/** An HTTP proxy for tests. */
final class LoopbackProxy {
    private LoopbackProxy() {}

    /**
     * Starts a proxy that tunnels every CONNECT request to loopback. Any other request gets a
     * SelfSubjectReview whose user name echoes the request's path and credentials, so that a test
     * can see what a client sent.
     */
    static HttpServer start(Vertx vertx) {
        NetClient client = vertx.createNetClient();
        return vertx.createHttpServer()
                .requestHandler(request -> {
                    if (!request.method().equals(HttpMethod.CONNECT)) {
                        request.response()
                                .putHeader("content-type", "application/json")
                                .end(
                                        Document.parse(CliKubeconfigIT.REVIEW)
                                                .edit(root ->
                                                        root.withObject("/status/userInfo")
                                                                .put(
                                                                        "username",
                                                                        request.path()
                                                                                + " "
                                                                                + request.getHeader(
                                                                                        "authorization")
                                                                                + " "
                                                                                + request.getHeader(
                                                                                        "impersonate-uid")))
                                                .toJson());
                        return;
                    }
                    request.pause();
                    client.connect(URI.create("//" + request.uri()).getPort(), "127.0.0.1")
                            .onSuccess(server ->
                                    request.toNetSocket()
                                            .onSuccess(caller -> {
                                                caller.pipeTo(server);
                                                server.pipeTo(caller);
                                            }));
                })
                .listen(0, "127.0.0.1")
                .await();
    }
}
