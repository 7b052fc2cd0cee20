package dev.portolan.cli.client;

import com.google.common.base.Throwables;

import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.cli.client.ClientException.Reason;
import dev.portolan.model.net.PemException;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

import javax.net.ssl.SSLHandshakeException;

/** The HTTP client for a kubeconfig, with its own event loop. Thread-safe. */
final class KubeconfigTransport implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(15);
    static final String USER_AGENT = "portolan";

    /** The connection limit for a server without HTTP/2, where each watch occupies one. */
    private static final int MAX_HTTP1_CONNECTIONS = 64;

    private final UserKubeconfig kubeconfig;
    private final Vertx vertx =
            Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setUseDaemonThread(true));
    private final Context context = vertx.getOrCreateContext();

    // guarded by this
    private @Nullable HttpClient client;
    private Optional<IssuedCertificate> certificate = Optional.empty();

    KubeconfigTransport(UserKubeconfig kubeconfig) {
        this.kubeconfig = kubeconfig;
    }

    Context context() {
        return context;
    }

    /**
     * Returns the client, which is replaced when the user's certificate changes. May run an exec
     * plugin.
     */
    synchronized HttpClient client() {
        Optional<IssuedCertificate> current = kubeconfig.user().credential().certificate();
        if (client == null || !certificate.equals(current)) {
            HttpClientOptions options =
                    kubeconfig
                            .clientSettings(current)
                            .httpOptions()
                            .setConnectTimeout((int) TIMEOUT.toMillis())
                            .setSsl(kubeconfig.usesTls())
                            .setUseAlpn(true)
                            .setProtocolVersion(
                                    kubeconfig.usesTls()
                                            ? HttpVersion.HTTP_2
                                            : HttpVersion.HTTP_1_1);
            if (client != null) {
                client.shutdown(TIMEOUT);
            }
            client =
                    vertx.createHttpClient(
                            options, new PoolOptions().setHttp1MaxSize(MAX_HTTP1_CONNECTIONS));
            certificate = current;
        }
        return client;
    }

    /**
     * Starts a request and waits for its result.
     *
     * @param target names the server in errors
     * @throws ClientException if the credentials are unusable, or there is no response in time
     */
    static <T> T await(String target, Supplier<CompletionStage<T>> request)
            throws InterruptedException {
        try {
            return request.get().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | RejectedExecutionException | IllegalStateException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause instanceof ClientException explained) {
                throw explained;
            }
            throw failedToConnect(cause)
                    ? new ClientException(
                            Reason.UNREACHABLE,
                            "cannot connect to " + target + trustHint(cause),
                            Throwables.getRootCause(cause))
                    : new ClientException(Reason.NO_RESULT, "no answer from " + target, cause);
        } catch (PemException e) {
            throw new ClientException("cannot connect to " + target, e);
        } catch (TimeoutException e) {
            throw new ClientException(
                    Reason.NO_RESULT,
                    "no answer from " + target + " within " + TIMEOUT.toSeconds() + " s");
        }
    }

    /** Returns true only for failures that occur before the first byte of a request is sent. */
    private static boolean failedToConnect(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .anyMatch(cause ->
                        cause instanceof ConnectException
                                || cause instanceof UnknownHostException
                                || cause instanceof SSLHandshakeException);
    }

    private static String trustHint(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                        .anyMatch(CertificateException.class::isInstance)
                ? ": its certificate is not trusted; check the kubeconfig's server and certificate"
                        + " authority"
                : "";
    }

    /** Closes all connections, and stops the event loop in the background. */
    @Override
    public void close() {
        vertx.close();
    }
}
