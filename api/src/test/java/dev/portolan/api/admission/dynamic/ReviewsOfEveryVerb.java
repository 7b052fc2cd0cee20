package dev.portolan.api.admission.dynamic;

import static dev.portolan.api.admission.dynamic.AdmissionManifests.collectionOf;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.merge;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.pathOf;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.post;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ApiTarget;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The AdmissionReviews that a server sends for each kind of write, in a form that can be compared.
 */
final class ReviewsOfEveryVerb {
    private static final Map<String, String> APPLY =
            Map.of("Content-Type", "application/apply-patch+yaml");
    private static final Map<String, String> MERGE =
            Map.of("Content-Type", "application/merge-patch+json");

    private ReviewsOfEveryVerb() {}

    /** Writes a Deployment in ten ways, and returns the reviews that the webhooks recorded. */
    static List<JsonNode> record(
            ApiTarget target, ObjectNode deployment, TestWebhookServer webhooks) {
        String path = pathOf(deployment);
        String scaled = merge(deployment, yaml("spec: {replicas: 2}")).toString();
        List<Supplier<ApiTarget.Response>> writes =
                List.of(
                        () -> post(target, deployment, "?dryRun=All"),
                        () ->
                                target.send(
                                        "PATCH",
                                        path + "?fieldManager=a",
                                        APPLY,
                                        deployment.toString()),
                        () -> target.send("PATCH", path + "?fieldManager=a", APPLY, scaled),
                        () -> target.send("PUT", path, deployment.toString()),
                        () -> target.send("PATCH", path, MERGE, "{\"spec\":{\"paused\":true}}"),
                        () ->
                                target.send(
                                        "PATCH",
                                        path + "/status",
                                        MERGE,
                                        "{\"status\":{\"replicas\":1}}"),
                        () ->
                                target.send(
                                        "PATCH",
                                        path + "/scale",
                                        MERGE,
                                        "{\"spec\":{\"replicas\":3}}"),
                        () ->
                                target.send(
                                        "DELETE",
                                        path,
                                        yaml("{dryRun: [All], orphanDependents: false,"
                                                 + " gracePeriodSeconds: 5, preconditions: {}}")
                                                .toString()),
                        () -> target.send("PATCH", path, MERGE, "{}"),
                        () ->
                                target.send(
                                        "DELETE",
                                        collectionOf(deployment)
                                                + "?gracePeriodSeconds=3&propagationPolicy=Background",
                                        ""));
        for (Supplier<ApiTarget.Response> write : writes) {
            ApiTarget.Response response = write.get();
            assertThat(response.code()).as(response.text()).isLessThan(300);
            awaitWatchCache(target, path, response.json().text("metadata", "resourceVersion"));
        }
        List<JsonNode> reviews = new ArrayList<>();
        webhooks.recorded.drainTo(reviews);
        return reviews.stream().map(ReviewsOfEveryVerb::withoutServerValues).toList();
    }

    /**
     * kube-apiserver first tries a write on the object in its watch cache, and sends a second
     * review if that was outdated. A read at a version waits until the cache has it.
     */
    private static void awaitWatchCache(ApiTarget target, String path, String version) {
        if (!version.isEmpty()) {
            target.get(path + "?resourceVersion=" + version);
        }
    }

    /** kube-apiserver sends no name for the objects of a deleted collection. */
    private static JsonNode withoutServerValues(JsonNode review) {
        ObjectNode request = review.deepCopy();
        request.remove(List.of("uid", "userInfo"));
        if (request.path("operation").asText().equals("DELETE")) {
            request.remove("name");
        }
        for (String field : List.of("object", "oldObject")) {
            if (request.path(field).path("metadata") instanceof ObjectNode metadata) {
                metadata.put("hasVersion", metadata.has("resourceVersion"))
                        .remove(
                                List.of(
                                        "uid",
                                        "resourceVersion",
                                        "creationTimestamp",
                                        "managedFields"));
            }
        }
        return request;
    }
}
