package dev.portolan.replication.agent;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;

import java.util.List;
import java.util.Optional;

/**
 * The volume agent's client for the Kubernetes API of its own member cluster. Calls block with a
 * timeout, and throw {@link dev.portolan.replication.ReplicationException} if the request fails.
 * Thread-safe.
 */
public interface MemberVolumeApi {
    /** Lists the VolumeGroup objects in all namespaces, skipping invalid ones. */
    List<VolumeGroup> listGroups();

    /** Reads a group's VolumeGroup from the API server, never from a cache. */
    Optional<VolumeGroup> find(GroupName group);

    /** Replaces the status of a VolumeGroup and leaves its spec unchanged. */
    void writeStatus(VolumeGroup group, VolumeGroup.Status status);

    /** Creates the PersistentVolumeClaim unless it exists. */
    void ensureClaim(Namespace namespace, VolumeGroup.ClaimStorage storage);
}
