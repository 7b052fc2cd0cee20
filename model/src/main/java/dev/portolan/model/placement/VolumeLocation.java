package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.util.Optional;

/**
 * The location and freshness of one copy of a workload's replicated volumes, as input for the
 * scheduler.
 *
 * @param primary whether this is the writable copy
 * @param lag the replication lag behind the primary; empty if unknown
 * @param verified whether the copy's latest snapshot has been verified
 * @param rpo the recovery point objective of the ReplicationPolicy
 */
public record VolumeLocation(
        ClusterName cluster,
        boolean primary,
        Optional<Duration> lag,
        boolean verified,
        Duration rpo) {}
