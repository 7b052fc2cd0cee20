package dev.portolan.api.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.RolloutHistory;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The revision that one state of a workload represents, and its rendering as a ReplicaSet or
 * ControllerRevision. Pure.
 *
 * @param digest identifies the pod template with its defaults. It includes the workload's UID, so
 *     that the history of a deleted workload never takes a name from its successor.
 */
record WorkloadRevision(
        RolloutKind kind, ResourceKey workloadKey, Document workload, String digest) {
    private static final int HASH_LENGTH = 10;
    private static final int MAX_NAME_LENGTH = 253;
    private static final String TEMPLATE_HASH_LABEL = "pod-template-hash";

    /** Annotations of the workload that do not belong to a revision. */
    private static final List<String> SKIPPED_ANNOTATIONS =
            List.of("kubectl.kubernetes.io/last-applied-configuration", RolloutHistory.REVISION);

    static WorkloadRevision of(RolloutKind kind, ResourceKey key, Document workload) {
        Hasher hasher = Hashing.sha256().newHasher().putUnencodedChars(workload.uid());
        ServedKind served = KindRegistry.federation().byType(kind.type()).orElseThrow();
        hashInto(
                hasher,
                KindDefaults.withoutGeneratedValues(served, workload).at("spec", "template"));
        return new WorkloadRevision(kind, key, workload, hasher.hash().toString());
    }

    /** Returns the name of the workload that a revision of this name would belong to. */
    static Optional<String> workloadNameOf(String revisionName) {
        int dash = revisionName.length() - HASH_LENGTH - 1;
        return dash > 0 && revisionName.charAt(dash) == '-'
                ? Optional.of(revisionName.substring(0, dash))
                : Optional.empty();
    }

    /** Returns the stored revisions under a workload's name, whoever owns them, newest first. */
    static Stream<StoredObject> entriesNamedFor(ResourceKey workload, List<StoredObject> stored) {
        Optional<String> name = Optional.of(workload.name());
        return stored.stream()
                .filter(entry -> workloadNameOf(entry.key().name()).equals(name))
                .filter(RolloutHistory::isEntry)
                .sorted(Comparator.comparingLong(entry -> -numberOfEntry(entry.content())));
    }

    /** Returns false for a workload whose name leaves no room for the hash. */
    static boolean hasHistory(ResourceKey workload) {
        return workload.name().length() + 1 + HASH_LENGTH <= MAX_NAME_LENGTH;
    }

    /** Returns the revision number of a stored ReplicaSet or ControllerRevision. */
    static long numberOfEntry(Document entry) {
        return entry.has("revision")
                ? entry.at("revision").asLong()
                : entry.at("metadata", "annotations", RolloutHistory.DEPLOYMENT_REVISION).asLong();
    }

    /** Returns the revision number of a workload. */
    static long numberOf(RolloutKind kind, Document workload) {
        return Math.clamp(
                workload.at("metadata", "annotations", kind.revisionAnnotation()).asLong(1),
                1,
                Integer.MAX_VALUE);
    }

    /** Returns the workload with a revision number. */
    static Document withNumber(RolloutKind kind, Document workload, long number) {
        return numberOf(kind, workload) == number
                ? workload
                : workload.edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(kind.revisionAnnotation(), Long.toString(number)));
    }

    /** Returns the pod template in a ReplicaSet as its Deployment had it. */
    static JsonNode templateOf(Document replicaSet) {
        JsonNode template = replicaSet.at("spec", "template").deepCopy();
        if (template.at("/metadata/labels") instanceof ObjectNode labels) {
            labels.remove(TEMPLATE_HASH_LABEL);
        }
        return template;
    }

    /** Returns the short form of the digest, for names and labels. */
    String hash() {
        return digest.substring(0, HASH_LENGTH);
    }

    ResourceKey key() {
        return new ResourceKey(
                kind.historyType(), workloadKey.namespace(), workloadKey.name() + "-" + hash());
    }

    /**
     * Renders the revision that the workload runs now. A ReplicaSet shows the workload's counts.
     */
    Document asCurrent() {
        ObjectNode entry = render();
        if (kind == RolloutKind.DEPLOYMENT) {
            putCounts(entry);
        }
        return Document.wrap(entry);
    }

    /** Renders a revision that has been replaced. */
    Document asPast() {
        return Document.wrap(render());
    }

    private ObjectNode render() {
        boolean isReplicaSet = kind == RolloutKind.DEPLOYMENT;
        ObjectNode entry =
                ResponseJson.newTypedObject(
                        "apps/v1", isReplicaSet ? "ReplicaSet" : "ControllerRevision");
        ObjectNode metadata = entry.withObjectProperty("metadata");
        putMetadata(metadata);
        long number = numberOf(kind, workload);
        ObjectNode template = copyOf("spec", "template");
        if (!isReplicaSet) {
            metadata.withObjectProperty("labels").put("controller-revision-hash", hash());
            entry.withObject("/data/spec").set("template", template.put("$patch", "replace"));
            return entry.put("revision", number);
        }
        metadata.withObjectProperty("labels").put(TEMPLATE_HASH_LABEL, hash());
        metadata.withObjectProperty("annotations")
                .put(RolloutHistory.DEPLOYMENT_REVISION, Long.toString(number));
        template.withObject("/metadata/labels").put(TEMPLATE_HASH_LABEL, hash());
        ObjectNode selector = copyOf("spec", "selector");
        selector.withObjectProperty("matchLabels").put(TEMPLATE_HASH_LABEL, hash());
        ObjectNode spec = entry.putObject("spec").put("replicas", 0);
        spec.set("selector", selector);
        spec.set("template", template);
        entry.putObject("status")
                .put("replicas", 0)
                .put("observedGeneration", metadata.path("generation").asLong());
        return entry;
    }

    private void putMetadata(ObjectNode metadata) {
        metadata.put("name", key().name())
                .put("namespace", workloadKey.namespace().name())
                .put(
                        "uid",
                        UUID.nameUUIDFromBytes(
                                        (workload.uid() + digest).getBytes(StandardCharsets.UTF_8))
                                .toString())
                .put("generation", workload.at("metadata", "generation").asLong(1));
        workload.optionalText("metadata", "creationTimestamp")
                .ifPresent(time -> metadata.put("creationTimestamp", time));
        metadata.set(
                "labels",
                copyOf("spec", "template", "metadata", "labels").put(RolloutHistory.LABEL, "true"));
        // kubectl reads the change cause here, and an undo restores all of them to a Deployment.
        ObjectNode annotations = copyOf("metadata", "annotations").remove(SKIPPED_ANNOTATIONS);
        if (!annotations.isEmpty()) {
            metadata.set("annotations", annotations);
        }
        metadata.putArray("ownerReferences")
                .addObject()
                .put("apiVersion", "apps/v1")
                .put("kind", kind.kind())
                .put("name", workloadKey.name())
                .put("uid", workload.uid())
                .put("controller", true)
                .put("blockOwnerDeletion", true);
    }

    /**
     * Derives the counts of the newest pods. A Deployment does not say which pods are ready, so
     * this assumes that all old ones are: a client that waits never stops too early.
     */
    private void putCounts(ObjectNode replicaSet) {
        JsonNode counts = workload.at("status");
        int updated = counts.path("updatedReplicas").asInt();
        int old = Math.max(0, counts.path("replicas").asInt() - updated);
        replicaSet
                .withObjectProperty("spec")
                .put("replicas", Math.max(updated, workload.at("spec", "replicas").asInt(1)));
        ObjectNode status = replicaSet.putObject("status").put("replicas", updated);
        putIfPositive(status, "fullyLabeledReplicas", updated);
        for (String field : List.of("readyReplicas", "availableReplicas")) {
            putIfPositive(status, field, counts.path(field).asInt() - old);
        }
        putIfPositive(status, "observedGeneration", counts.path("observedGeneration").asLong());
    }

    private static void putIfPositive(ObjectNode status, String field, long value) {
        if (value > 0) {
            status.put(field, value);
        }
    }

    private ObjectNode copyOf(String... path) {
        return workload.at(path) instanceof ObjectNode object
                ? object.deepCopy()
                : ResponseJson.newObject();
    }

    /** Hashes a value regardless of the order of its fields, and of fields that are null. */
    private static void hashInto(Hasher hasher, JsonNode value) {
        if (value.isObject()) {
            hasher.putChar('{');
            value.properties().stream()
                    .filter(field -> !field.getValue().isNull())
                    .sorted(Map.Entry.comparingByKey())
                    .forEach(field ->
                            hashInto(
                                    hasher.putInt(field.getKey().length())
                                            .putUnencodedChars(field.getKey()),
                                    field.getValue()));
            hasher.putChar('}');
        } else if (value.isArray()) {
            hasher.putChar('[');
            value.forEach(item -> hashInto(hasher, item));
            hasher.putChar(']');
        } else {
            String text = value.asText();
            hasher.putInt(text.length()).putUnencodedChars(text);
        }
    }
}
