package dev.portolan.api.grpc;

import com.google.protobuf.Message;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A blocking gRPC client for tests, built on the Vert.x client. Uses TLS, and every wait has a
 * timeout.
 */
final class TestGrpcClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final GrpcClient client;
    private final SocketAddress address;

    TestGrpcClient(Vertx vertx, CertificateAuthority authority, int port) {
        this(vertx, authority, port, Optional.empty());
    }

    TestGrpcClient(
            Vertx vertx,
            CertificateAuthority authority,
            int port,
            Optional<IssuedCertificate> clientCertificate) {
        HttpClientOptions options =
                new HttpClientOptions()
                        .setProtocolVersion(HttpVersion.HTTP_2)
                        .setSsl(true)
                        .setUseAlpn(true)
                        .setTrustOptions(
                                new PemTrustOptions()
                                        .addCertValue(Buffer.buffer(authority.certificatePem())));
        clientCertificate.ifPresent(certificate ->
                options.setKeyCertOptions(
                        new PemKeyCertOptions()
                                .addCertValue(Buffer.buffer(certificate.certificatePem()))
                                .addKeyValue(Buffer.buffer(certificate.privateKeyPem()))));
        client = GrpcClient.client(vertx, options);
        address = SocketAddress.inetSocketAddress(port, "127.0.0.1");
    }

    /** Returns a descriptor for a method that has no generated client. */
    static <Q extends Message, A extends Message> ServiceMethod<A, Q> method(
            String service, String method, Message.Builder responseBuilder) {
        return ServiceMethod.client(
                ServiceName.create(service),
                method,
                GrpcMessageEncoder.encoder(),
                GrpcMessageDecoder.decoder(responseBuilder));
    }

    <Q, A> A call(ServiceMethod<A, Q> method, Q request, String token) throws Exception {
        GrpcClientResponse<Q, A> response = send(method, request, token);
        return awaitResult(response.last());
    }

    <Q, A> GrpcStatus status(ServiceMethod<A, Q> method, Q request, String token) throws Exception {
        return awaitStatus(send(method, request, token));
    }

    /** Returns the status of a call whose deadline only the server enforces. */
    <Q, A> GrpcStatus statusWithin(
            Duration deadline, ServiceMethod<A, Q> method, Q request, String token)
            throws Exception {
        GrpcClientRequest<Q, A> call = open(method, token);
        call.timeout(deadline.toMillis(), TimeUnit.MILLISECONDS);
        return awaitStatus(awaitResult(call.send(request)));
    }

    <Q, A> GrpcClientResponse<Q, A> send(ServiceMethod<A, Q> method, Q request, String token)
            throws Exception {
        return awaitResult(open(method, token).send(request));
    }

    /** Opens a call without sending a message. An empty token omits the authorization header. */
    <Q, A> GrpcClientRequest<Q, A> open(ServiceMethod<A, Q> method, String token) throws Exception {
        GrpcClientRequest<Q, A> call = awaitResult(client.request(address, method));
        if (!token.isEmpty()) {
            call.headers().set("authorization", "Bearer " + token);
        }
        return call;
    }

    static GrpcStatus awaitStatus(GrpcClientResponse<?, ?> response) throws Exception {
        if (response.status() == null) {
            awaitResult(response.end());
        }
        return response.status();
    }

    static <T> T awaitResult(Future<T> future) throws Exception {
        return future.toCompletionStage()
                .toCompletableFuture()
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() throws Exception {
        awaitResult(client.close());
    }
}
