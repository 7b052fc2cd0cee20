package dev.portolan.replication.csi;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/**
 * The Kubernetes API as CSI snapshots use it, in whichever versions the member serves. Requests
 * never use a cache, block with a timeout, and throw {@link
 * dev.portolan.replication.ReplicationException} if they fail. Thread-safe.
 */
public interface SnapshotApi {
    ResourceType SNAPSHOT_CLASSES =
            new ResourceType(ResourceType.VOLUME_SNAPSHOTS.group(), "volumesnapshotclasses");
    ResourceType GROUP_SNAPSHOTS =
            new ResourceType("groupsnapshot.storage.k8s.io", "volumegroupsnapshots");
    ResourceType GROUP_SNAPSHOT_CLASSES =
            new ResourceType(GROUP_SNAPSHOTS.group(), "volumegroupsnapshotclasses");

    Optional<Document> get(ResourceKey key);

    /**
     * Lists objects, or none if the member does not serve their type. Fails if they are too many
     * for the agent's memory.
     *
     * @param labelSelector empty for all objects
     */
    List<Document> list(ResourceType type, Namespace namespace, String labelSelector);

    /** Creates an object, sets its apiVersion, and returns it as stored. Fails if it exists. */
    Document create(ResourceKey key, Document object);

    /** Applies a JSON merge patch. */
    void patch(ResourceKey key, Document patch);

    /** Deletes an object, unless it is gone or has another UID. */
    void delete(ResourceKey key, String uid);
}
