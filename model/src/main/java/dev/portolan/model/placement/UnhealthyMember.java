package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.Optional;

/**
 * A Ready member in which a workload has had no ready replica, under a {@link
 * dev.portolan.model.policy.FailoverRule}.
 *
 * @param version a hash of the workload's spec in the member, without the replica count
 * @param readySince the start of a recovery that has not yet lasted long enough to count
 * @param failed whether the scheduler uses the member only for replicas that fit nowhere else
 */
@RecordBuilder
public record UnhealthyMember(
        ClusterName cluster,
        String version,
        Instant since,
        Optional<Instant> readySince,
        boolean failed)
        implements UnhealthyMemberBuilder.With {
    public UnhealthyMember {
        if (cluster == null || since == null) {
            throw new IllegalArgumentException(
                    "an unhealthy member needs the fields cluster and since");
        }
    }
}
