package dev.portolan.replication.csiaddons;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A {@link StorageApi} in memory, for one namespace. A selector is the key of one label. */
final class FakeStorageApi implements StorageApi {
    private record Key(StorageKind kind, String name) {}

    private final Map<Key, Document> objects = new HashMap<>();

    /** Stores an object from JSON fields in single quotes. */
    void put(StorageKind kind, String name, String fields) {
        Document parsed = Document.parse("{" + fields.replace('\'', '"') + "}");
        save(kind, parsed.edit(root -> root.withObject("/metadata").put("name", name)));
    }

    Document require(StorageKind kind, String name) {
        return get(kind, Namespace.NONE, name).orElseThrow();
    }

    @Override
    public Optional<Document> get(StorageKind kind, Namespace namespace, String name) {
        return Optional.ofNullable(objects.get(new Key(kind, name)));
    }

    @Override
    public List<Document> list(StorageKind kind, String labelSelector) {
        return objects.entrySet().stream()
                .filter(entry -> entry.getKey().kind() == kind)
                .map(Map.Entry::getValue)
                .filter(each -> labelSelector.isEmpty() || each.labels().containsKey(labelSelector))
                .toList();
    }

    @Override
    public Document save(StorageKind kind, Document object) {
        Document stored =
                object.edit(
                        root -> root.withObject("/metadata").put("uid", "uid-" + object.name()));
        objects.put(new Key(kind, object.name()), stored);
        return stored;
    }

    @Override
    public Document saveStatus(StorageKind kind, Document object) {
        return save(kind, object);
    }

    @Override
    public void deleteClaim(Document claim) {
        objects.remove(new Key(StorageKind.PersistentVolumeClaim, claim.name()));
    }
}
