package dev.portolan.propagation.copies;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;

import java.util.List;
import java.util.function.Function;

/**
 * Finds the members that may still run a workload, although this leader has not seen them yet, or
 * not all their pods in its namespace. A Job or a writer to volumes must not start elsewhere until
 * it has. Pure.
 */
final class FormerMembers {
    private FormerMembers() {}

    /** Returns none for a workload that may run twice, or whose volumes are fenced. */
    static List<ClusterName> unobserved(
            ResourceKey key, FederationSnapshot snapshot, Function<ClusterName, MemberView> views) {
        DesiredObject desired = snapshot.desired(key).orElse(null);
        if (desired == null
                || desired.isProtected()
                || !(desired.runsOnce()
                        || key.type().equals(ResourceType.CRON_JOBS)
                        || (desired.isWorkload() && desired.hasSingleWriter()))) {
            return List.of();
        }
        return snapshot.placementOf(key).stream()
                .flatMap(placement -> placement.status().mentionedClusters())
                .distinct()
                .filter(name -> !desired.shares().containsKey(name))
                .filter(name ->
                        snapshot.members()
                                .find(name)
                                .filter(member ->
                                        isUnobserved(
                                                member.cluster(),
                                                views.apply(name),
                                                key.namespace()))
                                .isPresent())
                .toList();
    }

    /** The stored condition holds until this leader has probed the member. */
    private static boolean isUnobserved(
            MemberCluster stored, MemberView view, Namespace namespace) {
        return view.health()
                .ready()
                .map(ready ->
                        ready
                                && (!view.observed()
                                        || view.truncatedNamespaces().contains(namespace)))
                .orElseGet(() -> stored.isReady() || view.health().isListing());
    }
}
