package dev.portolan.telemetry;

import com.google.common.cache.CacheBuilder;

import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.telemetry.GaugeSamples.Family;

import io.prometheus.metrics.model.snapshots.Labels;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The gauges that sum up Placements by namespace and by member. Not thread-safe. */
final class WorkloadMetrics {
    /** The number of namespaces that get their own series. The others share one. */
    static final int MAX_NAMESPACES = 200;

    private static final Family PLACEMENTS =
            new Family("portolan_placements", "Objects that a policy has placed.");
    private static final Family UNPLACED =
            new Family("portolan_unplaced_replicas", "Replicas that fit in no member.");
    private static final Family NOT_APPLIED =
            new Family(
                    "portolan_placements_not_applied",
                    "Placed objects whose newest version is missing in a member.");
    private static final Family UNHEALTHY =
            new Family(
                    "portolan_placements_unhealthy",
                    "Placed workloads with too few ready replicas.");
    private static final Family SET_ASIDE =
            new Family("portolan_placements_set_aside", "Placed objects that the scheduler skips.");
    private static final Family DESELECTED =
            new Family(
                    "portolan_placements_deselected",
                    "Placed objects that no policy selects any more.");
    private static final Family AWAITING_APPROVAL =
            new Family(
                    "portolan_placements_awaiting_approval",
                    "Placed objects whose removal from a member waits for approval.");
    private static final Family SUSPENDED =
            new Family("portolan_placements_suspended", "Placed objects with a suspended copy.");
    private static final Family DRIFTED =
            new Family(
                    "portolan_placements_drifted",
                    "Placed objects with drift that is only reported.");
    private static final Family WAITING_TO_START =
            new Family(
                    "portolan_placements_waiting_to_start",
                    "Placed objects whose first start waits for other workloads.");
    private static final Family MEMBER_REPLICAS =
            new Family("portolan_member_replicas", "Replicas that are assigned to the member.");

    /**
     * Saves decoding each Placement on every scrape. The keys are weak and compared by identity.
     */
    private final Map<StoredObject, Summary> summaries =
            CacheBuilder.newBuilder().weakKeys().<StoredObject, Summary>build().asMap();

    private record Summary(
            List<ClusterReplicas> shares,
            int unplaced,
            boolean notApplied,
            boolean unhealthy,
            boolean setAside,
            boolean deselected,
            boolean awaitingApproval,
            boolean suspended,
            boolean drifted,
            boolean waitingToStart) {
        static Summary of(StoredObject stored) {
            Placement placement = Placement.read(stored.content());
            Set<String> reasons =
                    placement.status().conditions().stream()
                            .filter(condition -> !condition.isTrue())
                            .map(Condition::reason)
                            .collect(Collectors.toSet());
            return new Summary(
                    placement.spec().clusters(),
                    placement.status().unplaced(),
                    reasons.contains("NotApplied"),
                    reasons.contains("ReplicasMissing"),
                    reasons.contains(SkippedObjectReporter.REASON),
                    placement.lostItsPolicy(),
                    placement.isHeld(PlacementHold.Reason.RemovalNeedsApproval),
                    has(placement, Placement.SUSPENDED, true),
                    has(placement, Placement.DRIFTED, true),
                    has(placement, Placement.STARTED, false));
        }

        private static boolean has(Placement placement, String type, boolean status) {
            return placement.status().conditions().stream()
                    .anyMatch(condition ->
                            condition.type().equals(type) && condition.isTrue() == status);
        }
    }

    /** Returns the visitor that adds each Placement of one scrape to the samples. */
    Consumer<StoredObject> startScrape(GaugeSamples samples) {
        Set<Namespace> named = new HashSet<>();
        return stored -> {
            Namespace namespace = stored.key().namespace();
            if (named.size() < MAX_NAMESPACES) {
                named.add(namespace);
            }
            Labels labels =
                    Labels.of(
                            "namespace", named.contains(namespace) ? namespace.name() : "(other)");
            Summary summary = summaries.computeIfAbsent(stored, Summary::of);
            samples.add(PLACEMENTS, labels, 1);
            samples.add(UNPLACED, labels, summary.unplaced());
            samples.add(NOT_APPLIED, labels, summary.notApplied());
            samples.add(UNHEALTHY, labels, summary.unhealthy());
            samples.add(SET_ASIDE, labels, summary.setAside());
            samples.add(DESELECTED, labels, summary.deselected());
            samples.add(AWAITING_APPROVAL, labels, summary.awaitingApproval());
            samples.add(SUSPENDED, labels, summary.suspended());
            samples.add(DRIFTED, labels, summary.drifted());
            samples.add(WAITING_TO_START, labels, summary.waitingToStart());
            for (ClusterReplicas share : summary.shares()) {
                samples.add(
                        MEMBER_REPLICAS,
                        Labels.of("member", share.cluster().value()),
                        share.replicas());
            }
        };
    }
}
