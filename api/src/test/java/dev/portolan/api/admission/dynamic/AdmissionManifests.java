package dev.portolan.api.admission.dynamic;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.interpreters.patch.JsonMergePatch;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Policies and webhooks for tests. Each selects only the objects that have the label {@code case:
 * NAME} in one namespace, so that it disturbs no other test of a shared server.
 */
record AdmissionManifests(String namespace) {
    private static final YAMLMapper YAML = new YAMLMapper();
    private static final String RULES =
            "[{apiGroups: ['*'], apiVersions: ['*'], operations: ['*'], resources: ['*/*']}]";

    static JsonNode yaml(String text) {
        try {
            return YAML.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<ObjectNode> yamlDocuments(String text) {
        return Stream.of(text.split("\n---\n"))
                .map(document -> (ObjectNode) yaml(document))
                .toList();
    }

    static JsonNode resource(String name) throws IOException {
        try (var file = AdmissionManifests.class.getResourceAsStream(name)) {
            return yaml(new String(file.readAllBytes(), UTF_8));
        }
    }

    /** Returns the URL path of the collection that holds an object. */
    static String collectionOf(JsonNode object) {
        ServedKind kind =
                KindRegistry.federation()
                        .byKind(object.get("apiVersion").asText(), object.get("kind").asText())
                        .orElseThrow();
        return (kind.group().isEmpty() ? "/api/" : "/apis/")
                + kind.apiVersion()
                + (kind.namespaced()
                        ? "/namespaces/" + object.at("/metadata/namespace").asText()
                        : "")
                + "/"
                + kind.plural();
    }

    static String pathOf(JsonNode object) {
        return collectionOf(object) + "/" + object.at("/metadata/name").asText();
    }

    static ApiTarget.Response post(ApiTarget target, JsonNode object, String query) {
        return target.send("POST", collectionOf(object) + query, object.toString());
    }

    static void mustCreate(ApiTarget target, JsonNode object) {
        ApiTarget.Response response = post(target, object, "");
        assertThat(response.code()).as(response.text()).isEqualTo(201);
    }

    static ObjectNode merge(JsonNode base, JsonNode patch) {
        return patch.isMissingNode()
                ? (ObjectNode) base
                : ((PatchResult.Patched) JsonMergePatch.apply(base.deepCopy(), patch)).object();
    }

    ObjectNode namespaceObject() {
        return (ObjectNode)
                yaml(
                        "{apiVersion: v1, kind: Namespace, metadata: {name: %s, labels: {team: shop}}}"
                                .formatted(namespace));
    }

    ObjectNode object(String apiVersion, String kind, String name, String fields) {
        return (ObjectNode)
                yaml(
                        "{apiVersion: %s, kind: %s, metadata: {namespace: %s, name: %s, labels: {case: %s}}, %s}"
                                .formatted(apiVersion, kind, namespace, name, name, fields));
    }

    ObjectNode configMap(String name) {
        return object("v1", "ConfigMap", name, "data: {a: '1'}");
    }

    ObjectNode deployment(String name) {
        return object(
                "apps/v1",
                "Deployment",
                name,
                "spec: {selector: {matchLabels: {app: a}}, template: {metadata: {labels: {app: a}},"
                        + " spec: {containers: [{name: a, image: 'a:1'}]}}}");
    }

    ObjectNode configuration(String kind, String name) {
        return (ObjectNode)
                yaml(
                        "{apiVersion: admissionregistration.k8s.io/v1, kind: %s, metadata: {name: %s-%s}}"
                                .formatted(kind, namespace, name));
    }

    JsonNode namespaceSelector() {
        return yaml("matchLabels: {kubernetes.io/metadata.name: %s}".formatted(namespace));
    }

    private ObjectNode selectors(String name) {
        return ((ObjectNode) yaml("objectSelector: {matchLabels: {case: %s}}".formatted(name)))
                .set("namespaceSelector", namespaceSelector());
    }

    /** Returns a policy and its binding, whose specs {@code fields} changes as a merge patch. */
    List<ObjectNode> policy(String name, JsonNode fields) {
        JsonNode policy =
                Json.mapper()
                        .createObjectNode()
                        .set("matchConstraints", selectors(name).set("resourceRules", yaml(RULES)));
        JsonNode binding =
                yaml("{policyName: %s-%s, validationActions: [Deny]}".formatted(namespace, name));
        return List.of(
                configuration("ValidatingAdmissionPolicy", name)
                        .set("spec", merge(policy, fields.path("policy"))),
                configuration("ValidatingAdmissionPolicyBinding", name)
                        .set("spec", merge(binding, fields.path("binding"))));
    }

    /** Returns the configurations for the lists {@code mutating} and {@code validating}. */
    List<ObjectNode> webhooks(String name, JsonNode fields, TestWebhookServer server) {
        List<ObjectNode> configurations = new ArrayList<>();
        fields.forEachEntry((type, entries) -> {
            ObjectNode configuration =
                    configuration(
                            (type.equals("mutating") ? "Mutating" : "Validating")
                                    + "WebhookConfiguration",
                            name);
            for (int i = 0; i < entries.size(); i++) {
                ObjectNode entry = entries.get(i).deepCopy();
                ObjectNode webhook =
                        selectors(name)
                                .put("name", "hook" + i + ".example.com")
                                .put("sideEffects", "None")
                                .put("timeoutSeconds", 30);
                webhook.set("rules", yaml(RULES));
                webhook.set("admissionReviewVersions", yaml("[v1]"));
                webhook.set("clientConfig", server.clientConfig(entry.remove("path").asText()));
                configuration.withArrayProperty("webhooks").add(merge(webhook, entry));
            }
            configurations.add(configuration);
        });
        return configurations;
    }

    /** Returns a workload of every kind with these containers. */
    List<JsonNode> workloads(String containers) {
        String template = "template: {metadata: {labels: {app: a}}, spec: {" + containers + "}}";
        String job = "spec: {template: {spec: {restartPolicy: Never, " + containers + "}}}";
        Stream<JsonNode> apps =
                Stream.of("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")
                        .map(kind ->
                                object(
                                        "apps/v1",
                                        kind,
                                        "a",
                                        "spec: {selector: {matchLabels: {app: a}}, "
                                                + template
                                                + "}"));
        return Stream.concat(
                        apps,
                        Stream.of(
                                object("v1", "Pod", "a", "spec: {" + containers + "}"),
                                object(
                                        "v1",
                                        "ReplicationController",
                                        "a",
                                        "spec: {" + template + "}"),
                                object("batch/v1", "Job", "a", job),
                                object(
                                        "batch/v1",
                                        "CronJob",
                                        "a",
                                        "spec: {schedule: '@daily', jobTemplate: {" + job + "}}")))
                .toList();
    }
}
