package dev.portolan.benchmarks.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;

import dev.portolan.benchmarks.control.KeyValueClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * The nodes and pods of a large member, written straight into its etcd. Each node has 30 pods, and
 * each ReplicaSet ten. The pods have the size of real ones, with their managed fields.
 */
record MemberPopulation(KeyValueClient etcd, BareMember member, int nodes) {
    static final int PODS_PER_NODE = 30;
    private static final int REPLICAS = 10;
    private static final int NAMESPACES = 100;
    private static final String POD_KEY = "pods/@NAMESPACE@/@OWNER@-@POD@";
    private static final int WRITERS = 32;
    private static final Map<String, String> SAMPLES = readSamples();

    void fill() {
        var _ =
                IntStream.range(0, nodes)
                        .boxed()
                        .gather(Gatherers.mapConcurrent(WRITERS, this::addNode))
                        .toList();
    }

    private int addNode(int node) {
        put("Node", "minions/node-@NODE@", node);
        for (int pod = node * PODS_PER_NODE; pod < (node + 1) * PODS_PER_NODE; pod++) {
            addPod(pod);
        }
        return node;
    }

    private void addPod(int pod) {
        if (pod % REPLICAS == 0) {
            put("ReplicaSet", "replicasets/@NAMESPACE@/@OWNER@", pod);
        }
        put("Pod", POD_KEY, pod);
    }

    void setReady(int pod, boolean ready) {
        String sample = Objects.requireNonNull(SAMPLES.get("Pod"));
        write(POD_KEY, ready ? sample : sample.replace("\"True\"", "\"False\""), pod);
    }

    /** Returns an object of a kind, in which only the given words are filled in. */
    static Document sample(String kind, Map<String, String> words) {
        String text = Objects.requireNonNull(SAMPLES.get(kind));
        for (Map.Entry<String, String> word : words.entrySet()) {
            text = text.replace(word.getKey(), word.getValue());
        }
        return Document.parse(text);
    }

    private void put(String kind, String key, int number) {
        write(key, Objects.requireNonNull(SAMPLES.get(kind)), number);
    }

    private void write(String key, String sample, int number) {
        String value = expand(sample, number);
        var _ =
                etcd.put(
                        number,
                        member.server().etcdPrefix() + "/" + expand(key, number),
                        ByteString.copyFromUtf8(value));
    }

    private String expand(String text, int number) {
        int owner = number / REPLICAS;
        return text.replace("@NODE@", Integer.toString(number % nodes))
                .replace("@NAMESPACE@", "tenant-" + owner % NAMESPACES)
                .replace("@OWNER@", "service-" + member.name() + owner + "-5d8c7b9f6d")
                .replace("@POD@", Integer.toString(number))
                .replace("@UID@", new UUID(1, number).toString())
                .replace("@OWNER_UID@", new UUID(2, owner).toString())
                .replace("@CPU@", (50 + 10 * (owner % 37)) + "m")
                .replace("@IP@", "10.1." + number / 256 + "." + number % 256);
    }

    private static Map<String, String> readSamples() {
        try {
            String yaml =
                    Resources.toString(
                            Resources.getResource(MemberPopulation.class, "population.yaml"),
                            UTF_8);
            return KubectlApply.read("population.yaml", yaml).stream()
                    .collect(
                            Collectors.toMap(
                                    Document::kind,
                                    sample -> sample.edit(MemberPopulation::addManagers).toJson()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void addManagers(ObjectNode object) {
        for (String part : List.of("spec", "status")) {
            object.withArray("/metadata/managedFields")
                    .addObject()
                    .put("manager", part)
                    .put("operation", "Update")
                    .put("apiVersion", object.path("apiVersion").asText())
                    .put("fieldsType", "FieldsV1")
                    .putObject("fieldsV1")
                    .set("f:" + part, fieldsOf(object.path(part)));
        }
    }

    private static ObjectNode fieldsOf(JsonNode value) {
        ObjectNode fields = Json.mapper().createObjectNode();
        value.forEachEntry((name, child) -> fields.set("f:" + name, fieldsOf(child)));
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            fields.set("i:" + i, fieldsOf(value.get(i)));
        }
        return fields;
    }
}
