package dev.portolan.propagation.report;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.WorkloadReport;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The inputs for aggregating the status of a template, an object stored in the control cluster,
 * from its copies in member clusters.
 *
 * @param desired the template and its assigned members; there are none if no policy selects it
 * @param views the leader's latest observations of the members that have or should have a copy
 * @param allUpToDate whether every assigned member has the current manifest
 * @param staged present while a staged rollout is unfinished or has failed
 */
record StatusAggregationInput(
        DesiredObject desired,
        Map<ClusterName, MemberView> views,
        boolean allUpToDate,
        Instant now,
        Optional<StagedStatus> staged) {
    StatusAggregationInput {
        now = now.truncatedTo(ChronoUnit.SECONDS);
    }

    Document template() {
        return desired.template().content();
    }

    /**
     * Returns the member's view if the member is Ready and its informer cache for the template's
     * type has synced.
     */
    Optional<MemberView> syncedView(ClusterName member) {
        return Optional.ofNullable(views.get(member))
                .filter(view ->
                        view.isReady()
                                && view.facts().syncedTypes().contains(desired.key().type()));
    }

    /** Returns the copies in Ready members, ordered by member name. */
    Map<ClusterName, Document> copies() {
        Map<ClusterName, Document> copies = new TreeMap<>();
        views.forEach((member, view) -> {
            Document copy = view.managedObjects().get(desired.key());
            if (copy != null && view.isReady()) {
                copies.put(member, copy);
            }
        });
        return copies;
    }

    /** Returns the copies in the Ready members to which the template is assigned. */
    Map<ClusterName, Document> placedCopies() {
        Map<ClusterName, Document> copies = copies();
        copies.keySet().retainAll(desired.shares().keySet());
        return copies;
    }

    /**
     * Returns the pod counts of the Ready members, including those that the workload is leaving.
     */
    List<WorkloadReport> reports() {
        return views.values().stream()
                .filter(MemberView::isReady)
                .flatMap(view -> Stream.ofNullable(view.workloads().get(desired.key())))
                .toList();
    }
}
