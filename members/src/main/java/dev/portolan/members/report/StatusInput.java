package dev.portolan.members.report;

import dev.portolan.members.apply.Intent;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.WorkloadReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The inputs for aggregating a template's status from its copies in member clusters.
 * @param intent the template and its assigned members; there are none if no policy selects it
 * @param everywhere whether every assigned member has the current manifest
 */
record StatusInput(
        Intent intent, Map<ClusterName, MemberView> views, boolean everywhere, Instant now) {
    StatusInput {
        now = now.truncatedTo(ChronoUnit.SECONDS);
    }

    Document template() {
        return intent.template().content();
    }

    /**
 * Returns the member's view if the member is Ready and its informer cache for the template's type has synced.
 */
    Optional<MemberView> answering(ClusterName member) {
        return Optional.ofNullable(views.get(member))
                .filter(view ->
                        view.isReady() && view.facts().synced().contains(intent.key().type()));
    }

    /** Returns the copies in Ready members, ordered by member name. */
    Map<ClusterName, Document> copies() {
        Map<ClusterName, Document> copies = new TreeMap<>();
        views.forEach((member, view) -> {
            Document copy = view.carried().get(intent.key());
            if (copy != null && view.isReady()) {
                copies.put(member, copy);
            }
        });
        return copies;
    }

    /**
 * Returns the copies in the Ready members to which the template is assigned.
 */
    Map<ClusterName, Document> placedCopies() {
        Map<ClusterName, Document> copies = copies();
        copies.keySet().retainAll(intent.shares().keySet());
        return copies;
    }

    /**
     * Returns the pod counts of the Ready members, including those that the workload is leaving.
     */
    List<WorkloadReport> reports() {
        return views.values().stream()
                .filter(MemberView::isReady)
                .flatMap(view -> Stream.ofNullable(view.workloads().get(intent.key())))
                .toList();
    }
}
