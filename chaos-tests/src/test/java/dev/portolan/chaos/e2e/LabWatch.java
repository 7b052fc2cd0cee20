package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The objects of one kind in a namespace, kept current by a running kubectl. Thread-safe. */
final class LabWatch implements AutoCloseable {
    private final Process kubectl;
    private final Map<String, Document> objects = new HashMap<>();
    private int fewestReady;

    LabWatch(LabKubectl cluster, String kind) throws IOException {
        List<String> command = new ArrayList<>(cluster.prefix());
        command.addAll(List.of("get", kind, "--watch", "--output-watch-events", "-o", "json"));
        kubectl =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        Thread.ofPlatform()
                .daemon()
                .start(() ->
                        kubectl.inputReader().lines().map(Document::parse).forEach(this::accept));
    }

    private synchronized void accept(Document event) {
        Document object = asRead(Document.copyOf((ObjectNode) event.at("object")));
        if (event.text("type").equals("DELETED")) {
            objects.remove(object.name());
        } else {
            objects.put(object.name(), object);
        }
        fewestReady = Math.min(fewestReady, readyUids().size());
    }

    /**
     * kube-apiserver removes a stale field of an ExternalName Service in reads, but not in events.
     */
    private static Document asRead(Document object) {
        return object.text("spec", "type").equals("ExternalName")
                ? object.edit(root -> root.withObject("/spec").remove("internalTrafficPolicy"))
                : object;
    }

    /** Returns an object, or an empty document if there is none. */
    synchronized Document get(String name) {
        assertThat(kubectl.isAlive()).as("the watch is running").isTrue();
        return objects.getOrDefault(name, Document.empty());
    }

    synchronized int size() {
        return objects.size();
    }

    /** Returns the pods that are ready and not terminating. */
    synchronized Set<String> readyUids() {
        return objects.values().stream()
                .filter(pod -> !pod.has("metadata", "deletionTimestamp"))
                .filter(pod ->
                        pod.items("status", "conditions").stream()
                                .anyMatch(condition ->
                                        condition.path("type").asText().equals("Ready")
                                                && condition
                                                        .path("status")
                                                        .asText()
                                                        .equals("True")))
                .map(Document::uid)
                .collect(Collectors.toSet());
    }

    /** Returns the lowest number of ready pods since the last call. */
    synchronized int takeFewestReady() {
        int fewest = fewestReady;
        fewestReady = readyUids().size();
        return fewest;
    }

    @Override
    public void close() {
        // Process.destroy would close the stream under its reader.
        kubectl.toHandle().destroy();
    }
}
