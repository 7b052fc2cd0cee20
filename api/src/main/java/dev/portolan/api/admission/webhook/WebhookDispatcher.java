package dev.portolan.api.admission.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.util.concurrent.RateLimiter;

import dev.portolan.api.admission.match.AdmissionContext;
import dev.portolan.api.admission.match.AdmissionObserver;
import dev.portolan.api.admission.match.AdmissionRequest;
import dev.portolan.api.admission.match.MatchedRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.model.resource.LabelSyntax;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The caller of the webhooks that select a request. It blocks the request's own thread, and holds
 * nothing that requests of other users need. Thread-safe.
 */
public final class WebhookDispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookDispatcher.class);

    /**
     * No further mutating webhook is called after this time, so that their timeouts do not add up.
     */
    private static final Duration MAX_MUTATION_TIME = Duration.ofSeconds(34);

    private static final String MUTATION_KEY = "mutation.webhook.admission.k8s.io/";
    private static final String VALIDATION_KEY = "validating.webhook.admission.k8s.io/";
    private static final int MAX_AUDIT_ANNOTATIONS = 32;
    private static final double FAILURE_LINES_PER_SECOND = 5;

    private final AdmissionContext context;
    private final AdmissionObserver observer;
    private final RateLimiter failureLog = RateLimiter.create(FAILURE_LINES_PER_SECOND);

    public WebhookDispatcher(AdmissionContext context, AdmissionObserver observer) {
        this.context = context;
        this.observer = observer;
    }

    /**
     * Calls mutating webhooks in order. A reinvocable one is called a second time if a later one
     * has changed the object.
     *
     * @param restoreDefaults checks a patched object, and returns its served form
     * @return the changed object, or empty if no webhook changed it
     * @throws ApiException if a webhook denies the request or fails
     */
    public Optional<JsonNode> mutate(
            List<Webhook> webhooks,
            AdmissionRequest original,
            UnaryOperator<ObjectNode> restoreDefaults) {
        long deadlineNanos = System.nanoTime() + MAX_MUTATION_TIME.toNanos();
        AdmissionRequest request = original;
        int changes = 0;
        int[] changesSeen = new int[webhooks.size()];
        Arrays.fill(changesSeen, Integer.MAX_VALUE);
        for (int step = 0; step < 2 * webhooks.size(); step++) {
            int index = step % webhooks.size();
            Webhook webhook = webhooks.get(index);
            boolean isDue =
                    step == index || (webhook.reinvocable() && changesSeen[index] < changes);
            Optional<MatchedRequest> matched = isDue ? select(webhook, request) : Optional.empty();
            if (matched.isPresent()) {
                requireTimeLeft(deadlineNanos, webhook);
                String position = "round_" + step / webhooks.size() + "_index_" + index;
                Optional<ObjectNode> patched = Optional.empty();
                try {
                    patched = patch(webhook, matched.get(), position);
                } finally {
                    AuditAnnotations.add(
                            MUTATION_KEY + position,
                            describe(webhook).put("mutated", patched.isPresent()).toString());
                }
                if (patched.isPresent()) {
                    request = request.withObject(restoreDefaults.apply(patched.get()));
                    changes++;
                }
                changesSeen[index] = changes;
            }
        }
        return changes == 0 ? Optional.empty() : Optional.of(request.object().get());
    }

    /**
     * Calls validating webhooks in parallel.
     *
     * @throws ApiException the denial or failure of the first webhook in the list that has one
     */
    public void validate(List<Webhook> webhooks, AdmissionRequest request) {
        List<WebhookCall> calls = new ArrayList<>();
        List<ApiException> denials = new ArrayList<>();
        try {
            webhooks.forEach(webhook ->
                    select(webhook, request)
                            .ifPresent(matched -> calls.add(new WebhookCall(webhook, matched))));
            for (WebhookCall call : calls) {
                try {
                    var _ =
                            finish(
                                    call,
                                    false,
                                    VALIDATION_KEY + "round_0_index_" + calls.indexOf(call));
                } catch (ApiException e) {
                    denials.add(e);
                }
            }
        } finally {
            calls.forEach(WebhookCall::close);
        }
        if (!denials.isEmpty()) {
            throw denials.getFirst();
        }
    }

    private Optional<MatchedRequest> select(Webhook webhook, AdmissionRequest request) {
        try {
            return webhook.matcher()
                    .match(request, context)
                    .filter(matched ->
                            webhook.conditions().expressions().isEmpty()
                                    || webhook.conditions()
                                            .allHold(
                                                    matched.variables(),
                                                    new CelBudget(CelBudget.REQUEST_UNITS)));
        } catch (CelException e) {
            reportFailure(webhook, Duration.ZERO, e);
            if (webhook.failsClosed()) {
                throw ApiErrors.forbidden(request.key(), String.valueOf(e.getMessage()));
            }
            return Optional.empty();
        }
    }

    private static void requireTimeLeft(long deadlineNanos, Webhook next) {
        if (System.nanoTime() - deadlineNanos > 0) {
            throw new ApiException(
                    504,
                    "Timeout",
                    "Timeout: the mutating webhooks before \"%s\" took more than %s s"
                            .formatted(next.name(), MAX_MUTATION_TIME.toSeconds()));
        }
    }

    private static ObjectNode describe(Webhook webhook) {
        return ResponseJson.newObject()
                .put("configuration", webhook.configuration())
                .put("webhook", webhook.name());
    }

    private Optional<ObjectNode> patch(Webhook webhook, MatchedRequest matched, String position) {
        Optional<JsonNode> patch;
        try (var call = new WebhookCall(webhook, matched)) {
            patch =
                    finish(call, true, MUTATION_KEY + position)
                            .map(WebhookResponse::patch)
                            .filter(operations -> !operations.isEmpty());
        }
        if (patch.isEmpty()) {
            return Optional.empty();
        }
        if (!(matched.object() instanceof ObjectNode object)) {
            throw internalError(
                    "admission webhook \""
                            + webhook.name()
                            + "\" attempted to modify the object, which is not supported for this"
                            + " operation");
        }
        AuditAnnotations.add(
                AuditAnnotations.WEBHOOK_PATCH + position,
                describe(webhook)
                        .<ObjectNode>set("patch", patch.get())
                        .put("patchType", "JSONPatch")
                        .toString());
        return switch (JsonPatch.applyLeniently(object.deepCopy(), patch.get())) {
            case PatchResult.Patched(ObjectNode patched) ->
                    patched.equals(object)
                            ? Optional.empty()
                            : Optional.of(matched.toRequestVersion(patched));
            case PatchResult.Rejected rejected ->
                    throw internalError(
                            "the patch of admission webhook \""
                                    + webhook.name()
                                    + "\" does not apply: "
                                    + rejected.message());
        };
    }

    /**
     * Returns the response of a webhook that allows the request, or empty if its failure is
     * ignored.
     */
    private Optional<WebhookResponse> finish(WebhookCall call, boolean mutating, String auditKey) {
        Webhook webhook = call.webhook();
        WebhookResponse response;
        try {
            response = call.await(mutating);
        } catch (WebhookFailure e) {
            reportFailure(webhook, call.elapsed(), e);
            if (webhook.failsClosed()) {
                throw internalError(
                        "failed calling webhook \"" + webhook.name() + "\": " + e.getMessage());
            }
            AuditAnnotations.add("failed-open." + auditKey, webhook.name());
            return Optional.empty();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw internalError(
                    "the server stopped while it waited for webhook \"" + webhook.name() + "\"");
        }
        response.warnings().forEach(ResponseWarnings::add);
        response.auditAnnotations().entrySet().stream()
                .filter(entry -> LabelSyntax.isKey(webhook.name() + "/" + entry.getKey()))
                .limit(MAX_AUDIT_ANNOTATIONS)
                .forEach(entry ->
                        AuditAnnotations.add(
                                webhook.name() + "/" + entry.getKey(), entry.getValue()));
        observer.webhookCalled(
                webhook.name(),
                response.denial().isEmpty()
                        ? AdmissionObserver.Outcome.ALLOWED
                        : AdmissionObserver.Outcome.DENIED,
                call.elapsed());
        if (response.denial().isPresent()) {
            throw new ApiException(response.denial().get());
        }
        return Optional.of(response);
    }

    private void reportFailure(Webhook webhook, Duration elapsed, Exception failure) {
        observer.webhookCalled(
                webhook.name(),
                webhook.failsClosed()
                        ? AdmissionObserver.Outcome.FAILED
                        : AdmissionObserver.Outcome.IGNORED,
                elapsed);
        if (failureLog.tryAcquire()) {
            LOG.warn(
                    "event=webhook-failed webhook={} ignored={} reason={}",
                    webhook.name(),
                    !webhook.failsClosed(),
                    TextNode.valueOf(failure.getMessage()));
        }
    }

    private static ApiException internalError(String detail) {
        return new ApiException(
                ApiErrors.internal(detail).withCauses(List.of(new StatusCause("", "", detail))));
    }
}
