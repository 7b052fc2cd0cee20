package dev.portolan.control.store.encryption;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;

import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.Optional;

/**
 * The stored Secrets by the key that encrypts them. An update reads the state's history, so it
 * costs only the changes, and unlike a watch never lags. Not thread-safe.
 */
final class SecretKeyIndex {
    private final SetMultimap<String, ResourceKey> secrets = TreeMultimap.create();
    private Optional<Revision> revision = Optional.empty();

    /** Advances to a state. Lists all Secrets the first time, and if the history has a gap. */
    void update(StoreState state) {
        revision.filter(last -> !last.isAfter(state.revision()))
                .flatMap(state::changesAfter)
                .ifPresentOrElse(changes -> changes.forEach(this::apply), () -> relist(state));
        revision = Optional.of(state.revision());
    }

    /** Returns the sorted IDs of the keys in use, with {@link EncryptionStatus#PLAINTEXT}. */
    List<String> keys() {
        return List.copyOf(secrets.keySet());
    }

    /** Returns a view of the Secrets that use another key, or none. */
    Iterable<ResourceKey> notEncryptedWith(String key) {
        return Iterables.concat(Maps.filterKeys(secrets.asMap(), id -> !id.equals(key)).values());
    }

    private void relist(StoreState state) {
        secrets.clear();
        SecretCipher.listSecrets(type -> state.list(type, Namespace.NONE)).forEach(this::add);
    }

    private void apply(WatchEvent event) {
        ResourceKey name = event.object().key();
        if (name.type().holdsSecrets()) {
            keys().forEach(key -> secrets.remove(key, name));
            if (event.type() != WatchEvent.Type.DELETED) {
                add(event.object());
            }
        }
    }

    private void add(StoredObject secret) {
        secrets.put(SecretCipher.keyOf(secret).orElse(EncryptionStatus.PLAINTEXT), secret.key());
    }
}
