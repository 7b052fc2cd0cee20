package dev.portolan.model.placement;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * The effect on a namespace's quotas of giving running pods other requests. Add every Placement of
 * the namespace, then ask for the violations. Not thread-safe.
 */
public final class QuotaGrowth {
    private final ReservationTotals namespaceUsage = new ReservationTotals();
    private final ReservationTotals before = new ReservationTotals();
    private final ReservationTotals after = new ReservationTotals();

    public void addUnchanged(Placement placement) {
        namespaceUsage.add(placement);
    }

    /**
     * @param podRequest returns the new request of one pod of a share
     */
    public void addChanged(
            Placement placement, Function<ClusterReplicas, ResourceVector> podRequest) {
        namespaceUsage.add(placement);
        before.add(placement);
        after.add(placement, podRequest);
    }

    /**
     * Returns a sentence for each violated limit. A limit is violated only if the usage of its
     * resource grows, so workloads that are over quota can still shrink.
     */
    public List<String> violations(List<Document> quotas, Collection<MemberCluster> members) {
        List<String> violations = new ArrayList<>();
        for (Document quota : quotas) {
            for (QuotaLimit limit :
                    PlacementQuota.read(quota)
                            .limits(members, namespaceUsage.reserved(), before.reserved())) {
                ResourceVector requested =
                        limit.cluster().map(after::onCluster).orElseGet(after::total);
                if (requested.amount(limit.hard().resource()) > limit.usedByPlacement()
                        && !limit.admits(requested)) {
                    violations.add(limit.rejectionMessage(requested));
                }
            }
        }
        return violations;
    }
}
