package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicationPolicy;
import dev.portolan.replication.view.ApplicationView;
import dev.portolan.replication.view.ApplicationView.GroupView;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * The input that all volume groups of an application share during one reconciliation. A volume
 * group is a set of volumes that are replicated and failed over together.
 */
public record RecoveryContext(
        ApplicationView view, ReplicationPolicy.Spec policy, Term term, ReconcileTime now) {
    ProtectedApplication application() {
        return view.application();
    }

    /**
     * Returns the writing member (primary) of the application's other groups. If they differ, the
     * group with the highest fencing token (epoch) wins. Used to keep all groups of an application
     * on one member.
     */
    Optional<ClusterName> primaryOfOtherGroups(GroupView group) {
        return view.groups().stream()
                .filter(other -> !other.name().equals(group.name()))
                .flatMap(other -> other.grant().stream())
                .max(Comparator.comparing(Grant::epoch).thenComparing(Grant::primary))
                .map(Grant::primary);
    }

    /** Returns the lag up to which a copy is only late, and still counts. */
    Duration tolerableLag() {
        return policy.rpoDuration().multipliedBy(2).plus(leaseTtl());
    }

    /**
     * Returns the policy's lease TTL, rounded up to whole seconds as a Kubernetes Lease requires.
     */
    Duration leaseTtl() {
        Duration ttl = policy.fencing().ttl();
        return Duration.ofSeconds(Math.max(1, ttl.plusMillis(999).toSeconds()));
    }
}
