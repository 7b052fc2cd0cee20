package dev.portolan.api.outbound;

import com.google.common.base.Throwables;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.net.Pem;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertPathBuilderException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The client for servers that an administrator names, such as webhooks. It limits the response.
 * Only {@link #download} follows redirects. Thread-safe.
 */
public final class OutboundHttp {
    private static final int MAX_RESPONSE_BYTES = 3 * 1024 * 1024;
    private static final int MAX_CLIENTS = 64;

    private record ClientSettings(String caBundle, HttpClient.Redirect redirects) {}

    /** A client that is evicted stops its thread when it is collected. */
    private static final Cache<ClientSettings, HttpClient> CLIENTS =
            CacheBuilder.newBuilder().maximumSize(MAX_CLIENTS).build();

    private OutboundHttp() {}

    /**
     * Posts a review. The caller limits the wait for the body, and cancels the result afterwards.
     *
     * @param caBundle the trusted certificates as base64 of PEM, or empty for those of the JVM
     */
    public static CompletableFuture<HttpResponse<byte[]>> postReview(
            String url, String caBundle, Duration timeout, byte[] review) {
        try {
            HttpRequest request =
                    HttpRequest.newBuilder(
                                    URI.create(url + "?timeout=" + timeout.toSeconds() + "s"))
                            .timeout(timeout)
                            .header("Content-Type", "application/json")
                            .header("Accept", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofByteArray(review))
                            .build();
            return sendAsync(request, caBundle);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Sends a request, and waits for the whole response until the request's timeout.
     *
     * @param caBundle as for {@link #postReview}
     * @throws IOException with a message for the operator
     */
    public static HttpResponse<byte[]> send(HttpRequest request, String caBundle)
            throws IOException {
        return waitFor(sendAsync(request, caBundle), request.timeout().orElseThrow());
    }

    /**
     * Gets an https URL, and follows a few redirects. The JDK follows none to plain HTTP, and drops
     * the Authorization header on the way to another origin.
     *
     * @param request a request with a timeout, which covers the whole response
     * @param caBundle as for {@link #postReview}
     * @throws IOException with a message for the operator
     */
    public static HttpResponse<byte[]> download(HttpRequest request, String caBundle, int maxBytes)
            throws IOException {
        if (!request.uri().getScheme().equalsIgnoreCase("https")) {
            throw new IOException("'" + request.uri() + "' is not an https URL");
        }
        var settings = new ClientSettings(caBundle, HttpClient.Redirect.NORMAL);
        HttpResponse<byte[]> response =
                waitFor(sendAsync(request, settings, maxBytes), request.timeout().orElseThrow());
        if (response.statusCode() / 100 == 3) {
            throw new IOException(
                    response.uri().getHost() + " redirects too often, or to plain HTTP");
        }
        return response;
    }

    /**
     * Waits for a call, and cancels it after the timeout.
     *
     * @throws IOException with a message for the operator
     */
    public static <T> T waitFor(Future<T> call, Duration timeout) throws IOException {
        try {
            return call.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(describe(e, timeout), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            call.cancel(true);
        }
    }

    /**
     * Returns a response's body, or an empty document for one that is not JSON, as from a proxy.
     */
    public static Document jsonOrEmpty(HttpResponse<byte[]> response) {
        try {
            return Document.parse(response.body());
        } catch (DocumentException e) {
            return Document.empty();
        }
    }

    /**
     * Returns the Authorization header for a token; empty for an invalid one, which the JDK's error
     * would quote.
     */
    public static Optional<String> bearer(String token) {
        return Optional.of(token.strip())
                .filter(text -> text.matches("\\p{Graph}+"))
                .map(text -> "Bearer " + text);
    }

    private static String describe(Exception failure, Duration timeout) {
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof TimeoutException || cause instanceof HttpTimeoutException) {
                return "no response within " + timeout.toSeconds() + " s";
            }
            if (cause instanceof ConnectException) {
                return Throwables.getRootCause(cause) instanceof UnresolvedAddressException
                        ? "the host is unknown"
                        : "cannot connect";
            }
            if (cause instanceof CertPathBuilderException) {
                return "the server's certificate is not trusted; set caBundle, or for Vault and"
                        + " OIDC caFile";
            }
        }
        Throwable root = Throwables.getRootCause(failure);
        return Objects.requireNonNullElse(root.getMessage(), root.toString());
    }

    private static CompletableFuture<HttpResponse<byte[]>> sendAsync(
            HttpRequest request, String caBundle) {
        return sendAsync(
                request,
                new ClientSettings(caBundle, HttpClient.Redirect.NEVER),
                MAX_RESPONSE_BYTES);
    }

    private static CompletableFuture<HttpResponse<byte[]>> sendAsync(
            HttpRequest request, ClientSettings settings, int maxBytes) {
        return CLIENTS.asMap()
                .computeIfAbsent(settings, OutboundHttp::newClient)
                .sendAsync(
                        request,
                        HttpResponse.BodyHandlers.limiting(
                                HttpResponse.BodyHandlers.ofByteArray(), maxBytes));
    }

    private static HttpClient newClient(ClientSettings settings) {
        String caBundle = settings.caBundle();
        // With HTTP/1.1, cancelling a call closes its connection, so a dead one is not used again.
        HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if (!caBundle.isEmpty()) {
            client.sslContext(Pem.sslContextTrusting("caBundle", Pem.decodeBundle(caBundle)));
        }
        return client.followRedirects(settings.redirects()).build();
    }
}
