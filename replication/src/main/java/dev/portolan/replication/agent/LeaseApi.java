package dev.portolan.replication.agent;

import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.lease.VolumeLease;

import java.util.Optional;

/**
 * The volume agent's client for Lease objects in the control cluster. Calls block with a timeout,
 * and throw {@link dev.portolan.replication.ReplicationException} if there is no response; a
 * renewal may then have been applied or not. Thread-safe.
 */
public interface LeaseApi {
    /** Reads a group's lease, or returns empty if it does not exist. */
    Optional<VersionedLease> find(GroupName group);

    /**
     * Replaces the lease if it is still at the given version.
     *
     * @return the new version, or empty on a conflict
     */
    Optional<VersionedLease> renew(VersionedLease current, VolumeLease lease);

    /** A lease and its opaque Kubernetes resourceVersion. */
    record VersionedLease(VolumeLease lease, String resourceVersion) {}
}
