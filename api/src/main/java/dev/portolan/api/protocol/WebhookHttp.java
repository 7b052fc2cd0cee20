package dev.portolan.api.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.net.Pem;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;

/**
 * The HTTPS client for webhooks that have a URL. It limits the response, and follows no redirect.
 */
public final class WebhookHttp {
    private static final int MAX_RESPONSE_BYTES = 3 * 1024 * 1024;
    private static final int MAX_CLIENTS = 64;

    /** Clients by CA bundle. One that is evicted stops its thread when it is collected. */
    private static final Cache<String, HttpClient> CLIENTS =
            CacheBuilder.newBuilder().maximumSize(MAX_CLIENTS).build();

    private WebhookHttp() {}

    /**
     * Posts a review. The caller limits the wait for the body, and cancels the result afterwards.
     *
     * @param caBundle the trusted certificates as base64 of PEM, or empty for those of the JVM
     */
    public static CompletableFuture<HttpResponse<byte[]>> post(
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
            return CLIENTS.asMap()
                    .computeIfAbsent(caBundle, WebhookHttp::newClient)
                    .sendAsync(
                            request,
                            HttpResponse.BodyHandlers.limiting(
                                    HttpResponse.BodyHandlers.ofByteArray(), MAX_RESPONSE_BYTES));
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static HttpClient newClient(String caBundle) {
        // With HTTP/1.1, cancelling a call closes its connection, so a dead one is not used again.
        HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if (!caBundle.isEmpty()) {
            client.sslContext(
                    Pem.sslContextTrusting(
                            "caBundle", new String(Base64.getDecoder().decode(caBundle), UTF_8)));
        }
        return client.build();
    }
}
