package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.UUID;

/**
 * Builds the objects and store writes of the simulated controllers, with the metadata that an API
 * server would add. Names and UIDs are derived from the input, so the results are deterministic.
 */
final class ControllerWrites {
    private static final String NAME_ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
    private static final int SUFFIX_LENGTH = 5;

    private ControllerWrites() {}

    /** Returns a new object with only its type and metadata set. */
    static ObjectNode newObject(
            String apiVersion, String kind, Namespace namespace, String name, Instant now) {
        ObjectNode object = ObjectSkeleton.of(apiVersion, kind, namespace, name);
        ObjectNode metadata = object.withObjectProperty("metadata");
        metadata.put("uid", uid(kind + "/" + namespace + "/" + name + "/" + now));
        metadata.put("creationTimestamp", timestamp(now));
        metadata.put("generation", 1);
        return object;
    }

    static String uid(String seed) {
        return UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Adds a controller owner reference to {@code owner}. */
    static void setController(ObjectNode draft, StoredObject owner) {
        ObjectSkeleton.addOwner(draft, owner.content())
                .put("controller", true)
                .put("blockOwnerDeletion", true);
    }

    /** Returns a pending pod built from the template of {@code owner}, which controls it. */
    static ObjectNode podFromTemplate(StoredObject owner, String name, Instant now) {
        ObjectNode pod = newObject("v1", "Pod", owner.key().namespace(), name, now);
        JsonNode template = owner.content().at("spec", "template");
        pod.withObject("/metadata").put("generateName", owner.key().name() + "-");
        copyTemplate(template, pod);
        setController(pod, owner);
        return pod;
    }

    /** Makes {@code draft} a pending instance of a pod or claim template. */
    static void copyTemplate(JsonNode template, ObjectNode draft) {
        for (String field : List.of("labels", "annotations")) {
            if (template.path("metadata").path(field) instanceof ObjectNode values) {
                draft.withObject("/metadata").set(field, values.deepCopy());
            }
        }
        draft.set("spec", template.path("spec").deepCopy());
        draft.putObject("status").put("phase", "Pending");
    }

    static Write create(ResourceType type, ObjectNode draft) {
        Document content = Document.wrap(draft);
        return Write.create(new ResourceKey(type, content.namespace(), content.name()), content);
    }

    static boolean isTerminating(StoredObject object) {
        return object.content().has("metadata", "deletionTimestamp");
    }

    /** Returns a name for a dependent: the owner's name and a suffix from its UID and the seed. */
    static String generateName(StoredObject owner, String seed) {
        return owner.key().name() + "-" + nameSuffix(owner.content().uid() + seed);
    }

    /**
     * Returns a five-character suffix in the style of {@code generateName}, derived from the seed.
     */
    static String nameSuffix(String seed) {
        var hash = new StringBuilder();
        long remaining = Hashing.crc32c().hashString(seed, StandardCharsets.UTF_8).padToLong();
        for (int i = 0; i < SUFFIX_LENGTH; i++) {
            hash.append(NAME_ALPHABET.charAt((int) (remaining % NAME_ALPHABET.length())));
            remaining /= NAME_ALPHABET.length();
        }
        return hash.toString();
    }

    /** Formats a time as Kubernetes does, in whole seconds. */
    static String timestamp(Instant now) {
        return now.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
