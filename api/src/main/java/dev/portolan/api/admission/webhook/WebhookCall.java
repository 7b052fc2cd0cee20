package dev.portolan.api.admission.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.api.admission.match.MatchedRequest;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.net.Pem;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * One AdmissionReview in flight. The timeout covers the whole exchange, from the name lookup to the
 * last byte, and the response has a size limit. Redirects are not followed.
 */
final class WebhookCall implements AutoCloseable {
    static final int MAX_RESPONSE_BYTES = 3 * 1024 * 1024;
    private static final int MAX_CLIENTS = 64;

    /** Clients by CA bundle. One that is evicted stops its thread when it is collected. */
    private static final Cache<String, HttpClient> CLIENTS =
            CacheBuilder.newBuilder().maximumSize(MAX_CLIENTS).build();

    private final Webhook webhook;
    private final String uid = UUID.randomUUID().toString();
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<HttpResponse<byte[]>> exchange;
    private final CompletableFuture<HttpResponse<byte[]>> result;
    private volatile Duration elapsed = Duration.ZERO;

    /** Sends the review, and returns without waiting. */
    WebhookCall(Webhook webhook, MatchedRequest request) {
        this.webhook = webhook;
        this.exchange = send(review(request));
        this.result =
                exchange.copy()
                        .orTimeout(webhook.timeout().toMillis(), TimeUnit.MILLISECONDS)
                        .whenComplete((_, _) ->
                                elapsed = Duration.ofNanos(System.nanoTime() - startNanos));
    }

    private byte[] review(MatchedRequest matched) {
        ObjectNode request = matched.attributes().put("uid", uid);
        request.set("object", matched.object());
        request.set("oldObject", matched.oldObject());
        return ResponseJson.toBytes(
                JsonNodeFactory.instance
                        .objectNode()
                        .put("kind", "AdmissionReview")
                        .put("apiVersion", webhook.reviewVersion())
                        .set("request", request));
    }

    private CompletableFuture<HttpResponse<byte[]>> send(byte[] review) {
        try {
            URI url = URI.create(webhook.url() + "?timeout=" + webhook.timeout().toSeconds() + "s");
            HttpRequest request =
                    HttpRequest.newBuilder(url)
                            .timeout(webhook.timeout())
                            .header("Content-Type", "application/json")
                            .header("Accept", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofByteArray(review))
                            .build();
            return CLIENTS.asMap()
                    .computeIfAbsent(webhook.caBundle(), WebhookCall::newClient)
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

    Webhook webhook() {
        return webhook;
    }

    /** Returns the time that the call took, once {@link #await} has ended. */
    Duration elapsed() {
        return elapsed;
    }

    /** Waits for the response, at most until the webhook's timeout. */
    WebhookResponse await(boolean mutating) throws WebhookFailure, InterruptedException {
        HttpResponse<byte[]> response;
        try {
            response = result.get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            boolean timedOut =
                    cause instanceof TimeoutException
                            || cause instanceof java.net.http.HttpTimeoutException;
            throw WebhookFailure.unreachable(
                    "Post \""
                            + webhook.url()
                            + "\": "
                            + (timedOut
                                    ? "no response within " + webhook.timeout().toSeconds() + " s"
                                    : cause));
        }
        if (response.statusCode() / 100 != 2) {
            throw WebhookFailure.unreachable(
                    "the server responded with the status " + response.statusCode());
        }
        return WebhookResponse.parse(webhook, mutating, uid, response.body());
    }

    /** Aborts the exchange if it is still running. */
    @Override
    public void close() {
        exchange.cancel(true);
    }
}
