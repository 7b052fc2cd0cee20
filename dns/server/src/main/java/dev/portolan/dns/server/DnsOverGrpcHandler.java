package dev.portolan.dns.server;

import dev.portolan.dns.wire.DnsPacket;
import dev.portolan.model.net.GrpcStatusMessage;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import io.vertx.grpc.server.GrpcServerRequest;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** The request handler for CoreDNS's DNS over gRPC service. */
final class DnsOverGrpcHandler implements Handler<HttpServerRequest> {
    private static final String QUERY_METHOD = DnsPacket.SERVICE + "/" + DnsPacket.METHOD;

    private final HttpQueryResponder responder;
    private final GrpcServer grpc;

    DnsOverGrpcHandler(HttpQueryResponder responder, Vertx vertx) {
        this.responder = responder;
        this.grpc =
                GrpcServer.server(
                                vertx,
                                new GrpcServerOptions()
                                        .setMaxMessageSize(HttpQueryResponder.MAX_QUERY_BYTES))
                        .callHandler(this::handleCall);
    }

    @Override
    public void handle(HttpServerRequest request) {
        // Vert.x would inflate a compressed message, and buffer one without an encoding, both
        // without a limit.
        request.headers().set("grpc-encoding", "identity");
        grpc.handle(request);
    }

    private void handleCall(GrpcServerRequest<Buffer, Buffer> request) {
        if (request.fullMethodName().equals(QUERY_METHOD)) {
            request.last().onSuccess(packet -> answer(request, packet));
        } else {
            fail(request, GrpcStatus.UNIMPLEMENTED, "unknown method " + request.fullMethodName());
        }
    }

    private void answer(GrpcServerRequest<Buffer, Buffer> request, @Nullable Buffer packet) {
        byte[] query;
        try {
            query = DnsPacket.unwrap(packet == null ? new byte[0] : packet.getBytes());
        } catch (IOException e) {
            fail(request, GrpcStatus.INVALID_ARGUMENT, "not a DnsPacket");
            return;
        }
        responder
                .answer(query, request.connection(), request.headers())
                .onSuccess(result -> {
                    switch (result) {
                        case HttpQueryResponder.Result.Message message -> reply(request, message);
                        case HttpQueryResponder.Result.NoResponse _ ->
                                fail(request, GrpcStatus.UNAVAILABLE, "no response");
                        case HttpQueryResponder.Result.InvalidQuery _ ->
                                fail(request, GrpcStatus.INVALID_ARGUMENT, "not a DNS query");
                    }
                });
    }

    private void reply(
            GrpcServerRequest<Buffer, Buffer> request, HttpQueryResponder.Result.Message message) {
        Buffer packet = Buffer.buffer(DnsPacket.wrap(message.bytes().getBytes()));
        if (!responder.trySend(
                request.connection(), message, () -> request.response().end(packet))) {
            fail(request, GrpcStatus.RESOURCE_EXHAUSTED, "too many unread replies");
        }
    }

    private static void fail(
            GrpcServerRequest<Buffer, Buffer> request, GrpcStatus status, String reason) {
        request.response()
                .trailers()
                .set(GrpcStatusMessage.TRAILER, GrpcStatusMessage.encode(reason));
        request.response().status(status).end();
    }
}
