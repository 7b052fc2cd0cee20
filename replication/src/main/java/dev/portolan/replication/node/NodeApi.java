package dev.portolan.replication.node;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.agent.PodCommand;

import java.util.List;
import java.util.Optional;

/**
 * The Kubernetes API as one node's fence uses it. Requests block with a timeout, and throw {@link
 * dev.portolan.replication.ReplicationException} if they fail. Thread-safe.
 */
public interface NodeApi {
    /**
     * Returns the part of a pod that {@link #pods} must keep, so that a tenant's large pods do not
     * fill the cache; empty if the pod has finished or uses no claim.
     */
    static Optional<Document> reducePod(Document pod) {
        return LocalPod.reduce(pod);
    }

    /**
     * Returns true once the kubelet has taken a pod on. It bounds the number of such pods, whereas
     * tenants can bind any number of others to the node.
     */
    static boolean isAcknowledged(Document pod) {
        return pod.has("status", "startTime");
    }

    /**
     * Returns this node's pods from an informer cache, which outlasts an outage of the API server.
     * Empty until the first list has arrived.
     */
    Optional<List<Document>> pods();

    /** Returns the member's VolumeGroups from an informer cache. */
    List<VolumeGroup> listGroups();

    Optional<Document> get(ResourceKey key);

    /** Runs a command in a pod, and returns the reason why it failed or timed out there. */
    Optional<String> exec(ResourceKey pod, PodCommand command);

    /** Creates an object unless it exists. */
    void create(ResourceKey key, Document object);

    /** Deletes an object gracefully, unless it is gone or has another UID. */
    void delete(ResourceKey key, String uid);
}
