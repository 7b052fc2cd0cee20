package dev.portolan.api.kube.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.audit.RequestAudit;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.UserIdentity;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.StreamResetException;
import io.vertx.core.net.PemTrustOptions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Tests the timeouts for slow clients. Each test shortens one, and the server sends an endless
 * list, so only that timeout can end the request.
 */
@Timeout(60)
class ClientTimeoutsIT {
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofHours(1);
    private static final CertificateAuthority AUTHORITY =
            CertificateAuthority.inMemory("test", InstantSource.system());

    private final Vertx vertx = Vertx.vertx();
    private final CountDownLatch served = new CountDownLatch(1);

    /** Vert.x closes a client that is no longer referenced. */
    private HttpClient client;

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void anUnfinishedBodyGets408() {
        HttpClientRequest request =
                open(HttpVersion.HTTP_1_1, new ClientTimeouts(SHORT, LONG, LONG));
        request.putHeader("Content-Length", "2").write("{").await();

        assertThat(request.response().await().statusCode()).isEqualTo(408);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void anUnreadResponseIsAborted(HttpVersion version) throws InterruptedException {
        HttpClientRequest request = open(version, new ClientTimeouts(LONG, SHORT, LONG));
        request.response().onSuccess(HttpClientResponse::pause);
        request.end().await();

        assertThat(served.await(30, TimeUnit.SECONDS)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void aListThatTakesTooLongFailsInsteadOfEndingEarly(HttpVersion version) {
        HttpClientRequest request = open(version, new ClientTimeouts(LONG, LONG, SHORT));
        Future<Void> end = request.response().compose(HttpClientResponse::end);
        request.end().await();

        assertThatThrownBy(end::await)
                .isInstanceOfAny(
                        HttpClosedException.class, StreamResetException.class, IOException.class);
    }

    private HttpClientRequest open(HttpVersion version, ClientTimeouts timeouts) {
        ServingEndpoint endpoint = ServingEndpoint.of("127.0.0.1", 0, AUTHORITY);
        var admin = new UserIdentity("admin", List.of(UserIdentity.ADMINISTRATORS));
        var endless =
                new ApiResponse.Chunked(
                        List.of(), Stream.generate(() -> new byte[64 << 10]).iterator());
        HttpsListener listener =
                HttpsListener.open(
                        vertx,
                        endpoint,
                        options -> options.setSendBufferSize(64 << 10),
                        request -> {
                            ClientConnection.of(request).beginRequest(admin);
                            var exchange =
                                    new ApiExchange(
                                            vertx.getOrCreateContext(),
                                            request,
                                            endpoint.flowControl().open(admin, "").orElseThrow(),
                                            RequestAudit.NONE,
                                            timeouts);
                            RequestBody body = exchange.readBody(true);
                            Thread.startVirtualThread(() -> {
                                exchange.serve(body, _ -> endless);
                                served.countDown();
                            });
                        },
                        () -> {});
        client =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setSsl(true)
                                .setUseAlpn(true)
                                .setProtocolVersion(version)
                                .setTrustOptions(
                                        new PemTrustOptions()
                                                .addCertValue(
                                                        Buffer.buffer(
                                                                AUTHORITY.certificatePem()))));
        return client.request(HttpMethod.POST, listener.port(), endpoint.host(), "/").await();
    }
}
