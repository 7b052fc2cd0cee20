package dev.portolan.api.admission.webhook;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.admission.match.AdmissionExpression;
import dev.portolan.api.admission.match.MatchConditions;
import dev.portolan.api.admission.match.RequestMatcher;
import dev.portolan.model.resource.Document;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * One entry of a webhook configuration.
 *
 * @param configuration the name of the webhook configuration
 * @param caBundle the trusted certificates as base64 of PEM, or empty for those of the JVM
 * @param reviewVersion the apiVersion of the AdmissionReview
 * @param failsClosed true if the failure policy is {@code Fail}
 * @param reinvocable true if the reinvocation policy is {@code IfNeeded}
 */
public record Webhook(
        String configuration,
        String name,
        String url,
        String caBundle,
        String reviewVersion,
        Duration timeout,
        boolean failsClosed,
        boolean reinvocable,
        RequestMatcher matcher,
        MatchConditions conditions) {
    static final String REVIEW_V1 = "admission.k8s.io/v1";
    private static final int DEFAULT_TIMEOUT_SECONDS = 10;

    /** Returns the webhooks of a configuration that have a URL, in order. */
    public static List<Webhook> callable(Document configuration) {
        return configuration.items("webhooks").stream()
                .filter(webhook -> webhook.path("clientConfig").hasNonNull("url"))
                .map(webhook -> read(configuration.name(), webhook))
                .toList();
    }

    /** Compiles the match conditions of a webhook's JSON. */
    public static MatchConditions conditionsOf(JsonNode webhook) {
        return MatchConditions.compile(
                AdmissionExpression.withAuthorizer(AdmissionExpression.ENVIRONMENT),
                webhook.path("matchConditions"));
    }

    private static Webhook read(String configuration, JsonNode webhook) {
        String version =
                webhook.path("admissionReviewVersions")
                        .valueStream()
                        .map(JsonNode::asText)
                        .filter(Set.of("v1", "v1beta1")::contains)
                        .findFirst()
                        .orElse("v1");
        return new Webhook(
                configuration,
                webhook.path("name").asText(),
                webhook.at("/clientConfig/url").asText(),
                webhook.at("/clientConfig/caBundle").asText(""),
                "admission.k8s.io/" + version,
                Duration.ofSeconds(webhook.path("timeoutSeconds").asInt(DEFAULT_TIMEOUT_SECONDS)),
                !webhook.path("failurePolicy").asText().equals("Ignore"),
                webhook.path("reinvocationPolicy").asText().equals("IfNeeded"),
                RequestMatcher.ofWebhook(webhook),
                conditionsOf(webhook));
    }
}
