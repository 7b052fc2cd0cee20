package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

import org.awaitility.core.ThrowingRunnable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** A test fixture that reads and writes one namespace of the control cluster or of a member. */
record NamespaceClient(ControlClient client, Namespace namespace) {
    /** Opens a client with a member's administrator credentials, for the caller to close. */
    static ControlClient open(SimulatedCluster member, Path kubeconfig) {
        member.kubeconfig().write(kubeconfig);
        return new ControlClient(UserKubeconfig.find(kubeconfig.toString(), "", Map.of()));
    }

    static void eventually(ThrowingRunnable assertions) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(50))
                .untilAsserted(assertions);
    }

    /** Returns a Deployment whose pods request this much CPU. */
    static String deployment(String name, int replicas, String cpu) {
        return """
        ---
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s}
        spec:
          replicas: %2$d
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec: {containers: [{name: main, image: "app:1", resources: {requests: {cpu: %3$s}}}]}
        """
                .formatted(name, replicas, cpu);
    }

    NamespaceClient create() {
        TestFederation.apply(
                client,
                Namespace.NONE,
                KubectlApply.read(
                        "the test",
                        "{apiVersion: v1, kind: Namespace, metadata: {name: %s}}"
                                .formatted(namespace)));
        return this;
    }

    void apply(String yaml) {
        TestFederation.apply(client, namespace, KubectlApply.read("the test", yaml));
    }

    Optional<Document> find(ResourceType type, String name) {
        return client.find(path(type, name));
    }

    Document get(ResourceType type, String name) {
        return find(type, name)
                .orElseThrow(() -> new AssertionError(type + " " + name + " does not exist"));
    }

    List<Document> list(ResourceType type) {
        return client.list(path(type, ""));
    }

    /**
     * Sends a JSON patch for a list, and otherwise a merge patch. Single quotes stand for double.
     */
    void patch(ResourceType type, String name, String patch) {
        String format = patch.startsWith("[") ? "json" : "merge";
        ControlClient.Answer answer =
                client.send(
                        "PATCH",
                        path(type, name),
                        "application/" + format + "-patch+json",
                        patch.replace('\'', '"'));
        assertThat(answer.isSuccess()).as(answer.message()).isTrue();
    }

    void delete(ResourceType type, String name) {
        ControlClient.require(client.send("DELETE", path(type, name), "", ""), "delete");
    }

    /** Returns a condition as {@code STATUS REASON MESSAGE}; empty if there is none. */
    String condition(ResourceType type, String name, String condition) {
        return get(type, name).items("status", "conditions").stream()
                .filter(found -> found.path("type").asText().equals(condition))
                .map(found ->
                        found.path("status").asText()
                                + " "
                                + found.path("reason").asText()
                                + " "
                                + found.path("message").asText())
                .collect(Collectors.joining());
    }

    List<String> events(String reason) {
        return list(ResourceType.EVENTS).stream()
                .filter(event -> event.text("reason").equals(reason))
                .map(event -> event.text("message"))
                .toList();
    }

    /** Returns the UIDs of the running pods. */
    List<String> pods() {
        return list(ResourceType.PODS).stream()
                .filter(pod ->
                        pod.text("status", "phase").equals("Running")
                                && !pod.has("metadata", "deletionTimestamp"))
                .map(Document::uid)
                .toList();
    }

    private String path(ResourceType type, String name) {
        boolean isClusterScoped =
                type.equals(ResourceType.NAMESPACES) || type.equals(ResourceType.MEMBER_CLUSTERS);
        return ControlClient.path(
                type,
                ResourceType.isPortolanGroup(type.group()) ? "v1alpha1" : "v1",
                isClusterScoped ? Namespace.NONE : namespace,
                name);
    }
}
