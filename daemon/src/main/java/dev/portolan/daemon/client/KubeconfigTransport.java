package dev.portolan.daemon.client;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.api.security.TlsKeySelector;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.common.GrpcStatus;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * An HTTP client that sends every request to one port of a kubeconfig's server, with its TLS
 * settings, proxy and credentials. The Kubernetes API and gRPC share it. Thread-safe.
 */
final class KubeconfigTransport implements HttpClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Kubeconfig kubeconfig;
    private final int port;
    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));
    private final Context context = vertx.getOrCreateContext();

    // guarded by this
    private @Nullable HttpClient client;
    private Optional<IssuedCertificate> certificate = Optional.empty();
    private MultiMap headers = MultiMap.caseInsensitiveMultiMap();

    KubeconfigTransport(Kubeconfig kubeconfig, int port) {
        this.kubeconfig = kubeconfig;
        this.port = port;
    }

    Vertx vertx() {
        return vertx;
    }

    /**
     * Gets current credentials on the calling thread, then runs an exchange on the event loop and
     * waits for it.
     *
     * @param target names the server in errors
     * @throws ClientException if the credentials are unusable, or there is no answer in time
     */
    <T> T exchange(String target, Supplier<Future<T>> exchange) throws InterruptedException {
        authenticate();
        Promise<T> result = Promise.promise();
        try {
            context.runOnContext(
                    _ -> Future.succeededFuture().compose(_ -> exchange.get()).onComplete(result));
            return result.future()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | RejectedExecutionException e) {
            throw e.getCause() instanceof ClientException refused
                    ? refused
                    : new ClientException(
                            "no answer from " + target,
                            Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw new ClientException(
                    "no answer from " + target + " within " + TIMEOUT.toSeconds() + " s");
        }
    }

    /** Starts a request; only within {@link #exchange}. */
    @Override
    public synchronized Future<HttpClientRequest> request(RequestOptions options) {
        MultiMap credentials = headers;
        return Objects.requireNonNull(client)
                .request(
                        options.setServer(
                                        SocketAddress.inetSocketAddress(
                                                port, kubeconfig.server().getHost()))
                                .setHost(kubeconfig.serverName())
                                .setPort(port))
                .map(request -> {
                    request.headers().addAll(credentials).set("user-agent", "portolan");
                    request.response()
                            .onSuccess(response -> {
                                if (response.statusCode() == 401
                                        || String.valueOf(GrpcStatus.UNAUTHENTICATED.code)
                                                .equals(response.getHeader("grpc-status"))) {
                                    kubeconfig.user().invalidate();
                                }
                            });
                    return request;
                });
    }

    /** Like kubectl, sends no credentials without TLS, and connects anew with a new certificate. */
    private void authenticate() {
        var credential =
                kubeconfig.usesTls()
                        ? kubeconfig.user().credential()
                        : new UserCredentials.Credential(Optional.empty(), Optional.empty());
        synchronized (this) {
            headers = kubeconfig.user().headers(credential);
            if (!kubeconfig.usesTls()) {
                headers.remove("authorization");
            }
            if (client == null || !certificate.equals(credential.certificate())) {
                HttpClient previous = client;
                client = vertx.createHttpClient(options(credential.certificate()));
                certificate = credential.certificate();
                if (previous != null) {
                    previous.shutdown(TIMEOUT);
                }
            }
        }
    }

    private HttpClientOptions options(Optional<IssuedCertificate> clientCertificate) {
        var options = new HttpClientOptions().setConnectTimeout((int) TIMEOUT.toMillis());
        kubeconfig.proxy().ifPresent(url -> options.setProxyOptions(proxy(url)));
        if (kubeconfig.usesTls()) {
            options.setSsl(true)
                    .setUseAlpn(true)
                    .setProtocolVersion(HttpVersion.HTTP_2)
                    .setTrustAll(kubeconfig.skipsVerification())
                    .setVerifyHost(!kubeconfig.skipsVerification());
            // The JDK leaves names without a dot out of SNI.
            options.setForceSni(kubeconfig.serverName().matches("[A-Za-z][A-Za-z0-9-]*"));
            kubeconfig
                    .authority()
                    .ifPresent(pem ->
                            options.setTrustOptions(
                                    new PemTrustOptions().addCertValue(Buffer.buffer(pem))));
            clientCertificate
                    .map(pem -> pem.parse(kubeconfig.user().toString()))
                    .ifPresent(identity ->
                            options.setKeyCertOptions(
                                    KeyCertOptions.wrap(new TlsKeySelector(_ -> identity))));
        }
        return options;
    }

    private static ProxyOptions proxy(URI url) {
        var proxy =
                new ProxyOptions()
                        .setHost(url.getHost())
                        .setPort(Kubeconfig.portOf(url))
                        .setType(
                                switch (url.getScheme()) {
                                    case "http" -> ProxyType.HTTP;
                                    case "https" -> ProxyType.HTTPS;
                                    default -> ProxyType.SOCKS5;
                                });
        if (url.getUserInfo() != null) {
            String[] login = url.getUserInfo().split(":", 2);
            proxy.setUsername(login[0]).setPassword(login.length > 1 ? login[1] : "");
        }
        return proxy;
    }

    /** Closes all connections at once, and ends the threads in the background. */
    @Override
    public Future<Void> shutdown(Duration timeout) {
        return vertx.close();
    }
}
