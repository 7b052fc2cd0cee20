package dev.portolan.members.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.HashMap;
import java.util.Map;

/**
 * A cache of the manifests rendered from templates. Rendering takes five deep copies and a SHA-256, and every pass needs the digest of every object. Not thread-safe.
 */
public final class BodyCache {
    private final FederationUid federation;
    private Map<Variant, Rendered> current = new HashMap<>();
    private Map<Variant, Rendered> previous = new HashMap<>();

    /**
 * Comparable, so that {@code HashMap} stays fast if the hash codes of names collide.
 */
    private record Variant(ResourceKey key, Map<String, String> storageClasses, int replicas)
            implements Comparable<Variant> {
        @Override
        public int compareTo(Variant other) {
            return key.compareTo(other.key);
        }
    }

    private record Rendered(StoredObject template, Document body) {}

    public BodyCache(FederationUid federation) {
        this.federation = federation;
    }

    /** Evicts the entries that were not used since the last call. */
    public void startPass() {
        previous = current;
        current = new HashMap<>();
    }

    /**
 * Returns the result of {@link Intent#body}, from the cache if the template is unchanged.
 */
    public Document body(Intent intent, Map<String, String> storageClasses, int replicas) {
        var variant = new Variant(intent.key(), storageClasses, replicas);
        Rendered known =
                current.containsKey(variant) ? current.get(variant) : previous.get(variant);
        if (known == null || !known.template().equals(intent.template())) {
            known =
                    new Rendered(
                            intent.template(),
                            intent.body(new StorageClassMap(storageClasses), replicas, federation));
        }
        current.put(variant, known);
        return known.body();
    }
}
