package dev.portolan.replication.csiaddons;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.Optional;

/**
 * The storage objects of the agent's own member, read from the API server and never from a cache.
 * Calls block with a timeout, and throw {@link dev.portolan.replication.ReplicationException} if
 * they fail. Only claims can be deleted: deleting a VolumeReplication destroys the mirror.
 */
public interface StorageApi {
    /** Returns an object, or empty if it or its CustomResourceDefinition does not exist. */
    Optional<Document> get(StorageKind kind, Namespace namespace, String name);

    /**
     * Lists the objects of all namespaces; none if the CustomResourceDefinition does not exist.
     *
     * @param labelSelector a selector as in a URL, or an empty string
     */
    List<Document> list(StorageKind kind, String labelSelector);

    /**
     * Creates an object that has no resourceVersion, or else replaces it by compare-and-swap.
     * Returns the stored object.
     */
    Document save(StorageKind kind, Document object);

    /** Replaces an object's status by compare-and-swap, and returns the stored object. */
    Document saveStatus(StorageKind kind, Document object);

    /** Deletes a PersistentVolumeClaim, unless it is gone or was replaced. */
    void deleteClaim(Document claim);
}
