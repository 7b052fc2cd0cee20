package dev.portolan.dns.server;

import dev.portolan.dns.wire.DnsPacket;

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

/**
 * The request handler for CoreDNS's DNS over gRPC service.
 */
final class GrpcQueries implements Handler<HttpServerRequest> {
    private static final String QUERY = DnsPacket.SERVICE + "/" + DnsPacket.METHOD;

    private final HttpAnswers answers;
    private final GrpcServer grpc;

    GrpcQueries(HttpAnswers answers, Vertx vertx) {
        this.answers = answers;
        this.grpc =
                GrpcServer.server(
                                vertx,
                                new GrpcServerOptions()
                                        .setMaxMessageSize(HttpAnswers.MAX_QUERY_BYTES))
                        .callHandler(this::call);
    }

    @Override
    public void handle(HttpServerRequest request) {
        grpc.handle(request);
    }

    private void call(GrpcServerRequest<Buffer, Buffer> request) {
        if (request.fullMethodName().equals(QUERY)) {
            request.last().onSuccess(packet -> answer(request, packet));
        } else {
            fail(request, GrpcStatus.UNIMPLEMENTED, "unknown method " + request.fullMethodName());
        }
    }

    private void answer(GrpcServerRequest<Buffer, Buffer> request, @Nullable Buffer packet) {
        byte[] query;
        try {
            query = DnsPacket.read(packet == null ? new byte[0] : packet.getBytes());
        } catch (IOException e) {
            fail(request, GrpcStatus.INVALID_ARGUMENT, "not a DnsPacket");
            return;
        }
        answers.answer(query, request.connection(), request.headers())
                .onSuccess(answer -> {
                    switch (answer) {
                        case HttpAnswers.Answer.Message message -> reply(request, message);
                        case HttpAnswers.Answer.Silence _ ->
                                fail(request, GrpcStatus.UNAVAILABLE, "no response");
                        case HttpAnswers.Answer.Unreadable _ ->
                                fail(request, GrpcStatus.INVALID_ARGUMENT, "not a DNS query");
                    }
                });
    }

    private void reply(
            GrpcServerRequest<Buffer, Buffer> request, HttpAnswers.Answer.Message message) {
        Buffer packet = Buffer.buffer(DnsPacket.of(message.bytes().getBytes()));
        if (!answers.trySend(request.connection(), message, () -> request.response().end(packet))) {
            fail(request, GrpcStatus.RESOURCE_EXHAUSTED, "too many unread replies");
        }
    }

    private static void fail(
            GrpcServerRequest<Buffer, Buffer> request, GrpcStatus status, String reason) {
        request.response().status(status).statusMessage(reason).end();
    }
}
