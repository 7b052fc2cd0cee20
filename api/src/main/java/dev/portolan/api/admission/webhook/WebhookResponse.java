package dev.portolan.api.admission.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The checked {@code response} of an AdmissionReview.
 *
 * @param denial the Status for the client, if the webhook denied the request
 * @param patch the operations of a JSON patch; none if there is no patch
 */
record WebhookResponse(
        Optional<FailureStatus> denial,
        JsonNode patch,
        List<String> warnings,
        Map<String, String> auditAnnotations) {
    private static final int BAD_REQUEST = 400;
    private static final int MAX_CODE = 599;

    /** Parses the answer to the review with the given UID. */
    static WebhookResponse parse(Webhook webhook, boolean mutating, String uid, byte[] body)
            throws WebhookFailure {
        JsonNode review = readJson(body, "the body");
        if (!(review.path("response") instanceof ObjectNode response)) {
            throw WebhookFailure.invalid("webhook response was absent");
        }
        String patch = response.path("patch").asText("");
        if (webhook.reviewVersion().equals(Webhook.REVIEW_V1)) {
            require(
                    response.path("uid").asText().equals(uid),
                    "expected response.uid=\""
                            + uid
                            + "\", got \""
                            + response.path("uid").asText()
                            + "\"");
            require(
                    review.path("apiVersion").asText().equals(Webhook.REVIEW_V1)
                            && review.path("kind").asText().equals("AdmissionReview"),
                    "expected webhook response of " + Webhook.REVIEW_V1 + ", Kind=AdmissionReview");
            require(
                    mutating || patch.isEmpty(),
                    "validating webhook may not return response.patch");
            require(
                    patch.isEmpty() || response.path("patchType").asText().equals("JSONPatch"),
                    "webhook returned response.patch but not response.patchType");
        }
        require(
                !response.hasNonNull("allowed") || response.get("allowed").isBoolean(),
                "response.allowed is not a boolean");
        boolean allowed = response.path("allowed").booleanValue();
        return new WebhookResponse(
                allowed ? Optional.empty() : Optional.of(denial(webhook, response.path("status"))),
                allowed && mutating && !patch.isEmpty()
                        ? decodePatch(patch)
                        : JsonNodeFactory.instance.arrayNode(),
                response.path("warnings")
                        .valueStream()
                        .map(JsonNode::asText)
                        .filter(warning -> !warning.isEmpty())
                        .toList(),
                Document.wrap(response).textMap("auditAnnotations"));
    }

    private static JsonNode decodePatch(String base64) throws WebhookFailure {
        try {
            JsonNode patch = readJson(Base64.getDecoder().decode(base64), "response.patch");
            require(
                    patch.isArray() || patch.isNull(),
                    "response.patch is not a list of operations");
            return patch;
        } catch (IllegalArgumentException _) {
            throw WebhookFailure.invalid("response.patch is not base64");
        }
    }

    /**
     * The error does not quote the body, which may come from any server that this node can reach.
     */
    private static JsonNode readJson(byte[] json, String what) throws WebhookFailure {
        try {
            return Json.mapper().readTree(json);
        } catch (IOException _) {
            throw WebhookFailure.invalid(what + " is not JSON");
        }
    }

    private static void require(boolean condition, String problem) throws WebhookFailure {
        if (!condition) {
            throw WebhookFailure.invalid(problem);
        }
    }

    private static FailureStatus denial(Webhook webhook, JsonNode status) {
        String reason = status.path("reason").asText("");
        String message = status.path("message").asText("");
        String explanation = message.isEmpty() ? reason : message;
        int code = status.path("code").asInt();
        JsonNode details = status.path("details");
        String ending = explanation.isEmpty() ? " without explanation" : ": " + explanation;
        return new FailureStatus(
                        code < BAD_REQUEST || code > MAX_CODE ? BAD_REQUEST : code,
                        MessageText.abbreviate(reason),
                        "admission webhook \"" + webhook.name() + "\" denied the request" + ending)
                .withSubject(
                        new FailureStatus.Subject(
                                details.path("group").asText(""),
                                details.path("kind").asText(""),
                                details.path("name").asText("")))
                .withCauses(
                        details.path("causes")
                                .valueStream()
                                .map(cause ->
                                        new StatusCause(
                                                cause.path("reason").asText(""),
                                                cause.path("field").asText(""),
                                                cause.path("message").asText("")))
                                .toList());
    }
}
