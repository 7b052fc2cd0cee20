package dev.portolan.api.admission.webhook;

import dev.portolan.model.resource.MessageText;

/** A call that gave no valid AdmissionReview. The webhook's failure policy decides what follows. */
final class WebhookFailure extends Exception {
    private WebhookFailure(String message) {
        super(MessageText.abbreviate(message), null, false, false);
    }

    static WebhookFailure unreachable(String reason) {
        return new WebhookFailure("failed to call webhook: " + reason);
    }

    static WebhookFailure invalid(String reason) {
        return new WebhookFailure("received invalid webhook response: " + reason);
    }
}
