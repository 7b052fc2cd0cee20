package dev.portolan.api.admission.webhook;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.admission.match.MatchedRequest;
import dev.portolan.api.outbound.OutboundHttp;
import dev.portolan.api.protocol.ResponseJson;

import java.net.http.HttpResponse;
import java.time.Duration;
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

    private final Webhook webhook;
    private final String uid = UUID.randomUUID().toString();
    private final long startNanos = System.nanoTime();
    private final CompletableFuture<HttpResponse<byte[]>> exchange;
    private final CompletableFuture<HttpResponse<byte[]>> result;
    private volatile Duration elapsed = Duration.ZERO;

    /** Sends the review, and returns without waiting. */
    WebhookCall(Webhook webhook, MatchedRequest request) {
        this.webhook = webhook;
        this.exchange =
                OutboundHttp.postReview(
                        webhook.url(), webhook.caBundle(), webhook.timeout(), review(request));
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
