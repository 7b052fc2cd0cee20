package dev.portolan.model.policy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;

import java.util.Optional;
import java.util.function.Function;

/**
 * One limit of a {@link PlacementQuota} with its current usage, as it applies to one placement. The
 * scheduler plans within it, and the commit rechecks it with the same arithmetic.
 *
 * @param quota the name of the PlacementQuota
 * @param cluster the cluster that is limited; empty for the sum over all clusters
 * @param used the amount reserved by all placements in the namespace, this one included; CPU is in
 *     millicores
 * @param usedByPlacement the part of {@code used} that this placement reserves
 */
public record QuotaLimit(
        Namespace namespace,
        String quota,
        Optional<ClusterName> cluster,
        HardLimit hard,
        long used,
        long usedByPlacement) {

    /**
     * The resources that placements have reserved.
     *
     * @param total the sum over all clusters
     * @param onCluster returns the amount on one cluster
     */
    public record Reserved(ResourceVector total, Function<ClusterName, ResourceVector> onCluster) {}

    /**
     * Returns the total number of replicas that the limit allows this placement, up to {@link
     * Integer#MAX_VALUE}.
     */
    public int maxReplicas(ResourceVector podRequest) {
        long amountPerPod = podRequest.amount(hard.resource());
        if (amountPerPod <= 0) {
            return hard.requiresExplicitRequest() && podRequest.pods() > 0 ? 0 : Integer.MAX_VALUE;
        }
        return Math.clamp(
                (hard.amount() - (used - usedByPlacement)) / amountPerPod, 0, Integer.MAX_VALUE);
    }

    /** Returns the limit that is left for a placement once a part of it has taken some. */
    public QuotaLimit after(ResourceVector taken) {
        long amount = taken.amount(hard.resource());
        return new QuotaLimit(namespace, quota, cluster, hard, used + amount, usedByPlacement);
    }

    /** Returns true if the placement may replace its current reservation with {@code requested}. */
    public boolean admits(ResourceVector requested) {
        long amount = requested.amount(hard.resource());
        return amount <= 0
                ? !hard.requiresExplicitRequest()
                : amount <= hard.amount() - (used - usedByPlacement);
    }

    /**
     * Returns a message such as {@code quota compute of namespace shop allows 16 cpu, of which
     * other workloads use 12, but 2 replicas ask for 6}.
     *
     * @param requested the resources that the placement would reserve in the limit's scope
     */
    public String rejectionMessage(ResourceVector requested) {
        String prefix = "quota " + quota + " of namespace " + namespace;
        long amount = requested.amount(hard.resource());
        if (amount <= 0) {
            return prefix
                    + " limits "
                    + hard.resource()
                    + ", and the pods do not say how much they request";
        }
        long usedByOthers = used - usedByPlacement;
        return prefix
                + " allows "
                + (hard.resource().equals("pods")
                        ? MessageText.count(hard.amount(), "pod")
                        : hard.format(hard.amount()) + " " + hard.resource())
                + cluster.map(name -> " on " + name).orElse("")
                + (usedByOthers == 0
                        ? ""
                        : ", of which other workloads use " + hard.format(usedByOthers))
                + ", but "
                + MessageText.count(requested.pods(), "replica asks", "replicas ask")
                + " for "
                + hard.format(amount);
    }
}
