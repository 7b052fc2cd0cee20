package dev.portolan.model.resource;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;

/** The first version of an object that a leader loop writes directly to the store. Pure. */
public final class SystemObjects {
    private SystemObjects() {}

    /** Returns an object with only the metadata that the API server would set. */
    public static Document create(String apiVersion, String kind, ResourceKey key, Instant now) {
        var root = Json.mapper().createObjectNode().put("apiVersion", apiVersion).put("kind", kind);
        var metadata = root.withObject("/metadata").put("name", key.name());
        if (!key.namespace().isNone()) {
            metadata.put("namespace", key.namespace().name());
        }
        String seed = key + " " + now;
        metadata.put(
                        "uid",
                        UUID.nameUUIDFromBytes(seed.getBytes(StandardCharsets.UTF_8)).toString())
                .put("creationTimestamp", now.truncatedTo(ChronoUnit.SECONDS).toString())
                .put("generation", 1);
        return Document.wrap(root);
    }
}
