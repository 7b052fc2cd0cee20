package dev.portolan.propagation.report;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.WorkloadReport;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Defers the first status of a new Placement while it could only say that copies are on their way.
 * Otherwise a large apply writes a status after each member's copy, which delays the copies that
 * remain. A pod, a problem or the last copy ends the wait. Pure.
 */
final class FirstStatusRule {
    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private FirstStatusRule() {}

    /** Returns the longest time that a template's status may still wait; empty if it is due. */
    static Optional<Duration> delay(
            ResourceKey key,
            FederationSnapshot snapshot,
            Map<ClusterName, MemberView> views,
            Instant now) {
        return snapshot.placementOf(key)
                .filter(placement ->
                        placement.status().clusters().isEmpty()
                                && placement.status().unplaced() == 0
                                && snapshot.desired(key).isPresent()
                                && !TemplateStatusPlanner.reportsControls(key, snapshot)
                                && !snapshot.controls().awaitingStart().contains(key)
                                && snapshot.staging().workload(key).isEmpty()
                                && onlyAwaitsCopies(placement, key, views))
                .map(placement ->
                        MAX_DELAY.minus(Duration.between(placement.spec().madeAt(), now).abs()))
                .filter(Duration::isPositive);
    }

    private static boolean onlyAwaitsCopies(
            Placement placement, ResourceKey key, Map<ClusterName, MemberView> views) {
        List<MemberView> targets =
                placement.spec().clusters().stream()
                        .map(share -> views.get(share.cluster()))
                        .filter(Objects::nonNull)
                        .toList();
        return targets.size() == placement.spec().clusters().size()
                && targets.stream().anyMatch(view -> !view.workloads().containsKey(key))
                && targets.stream().noneMatch(view -> hasNews(view, placement, key));
    }

    private static boolean hasNews(MemberView view, Placement placement, ResourceKey key) {
        WorkloadReport report = view.workloads().get(key);
        return !view.isReady()
                || !view.observed()
                || view.facts().unwatchableTypes().containsKey(key.type())
                || placement
                        .objects(key)
                        .anyMatch(object ->
                                view.problems().containsKey(object)
                                        || view.findings().containsKey(object))
                || (report != null
                        && (report.replicas() > 0
                                || report.running() > 0
                                || report.refused().isPresent()
                                || !report.interpreterError().isEmpty()));
    }
}
