package dev.portolan.daemon.command;

import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.PlacementClient;
import dev.portolan.daemon.report.DecisionDetails;
import dev.portolan.daemon.report.ExplainReport;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A poller that waits until a drained cluster runs no workloads, and reports the workloads that
 * cannot move.
 */
record DrainWaiter(String cluster, int timeoutSeconds) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * Waits and prints progress. Returns false if the timeout expires or no remaining workload can
     * move.
     */
    boolean await(ControlClient control, PlacementClient placementClient, PrintWriter out)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        int previousCount = -1;
        List<Placement> remaining = remainingPlacements(control);
        while (!remaining.isEmpty() && System.nanoTime() < deadlineNanos) {
            if (remaining.size() != previousCount) {
                previousCount = remaining.size();
                out.println("  placements remaining on " + cluster + ": " + previousCount);
                out.flush();
            } else {
                List<List<String>> blocked = blockedRows(remaining, placementClient);
                if (blocked.size() == remaining.size()) {
                    out.println("these workloads cannot leave " + cluster + ":\n" + table(blocked));
                    out.flush();
                    return false;
                }
            }
            Thread.sleep(POLL_INTERVAL);
            remaining = remainingPlacements(control);
        }
        out.println(
                remaining.isEmpty()
                        ? cluster + " is empty"
                        : "timed out after "
                                + timeoutSeconds
                                + " s; workloads remain on "
                                + cluster
                                + ":\n"
                                + table(
                                        remaining.stream()
                                                .map(placement ->
                                                        row(placement, placement.status().reason()))
                                                .toList()));
        out.flush();
        return remaining.isEmpty();
    }

    /** Returns a row for each placement that a new decision would leave on the cluster. */
    private List<List<String>> blockedRows(
            List<Placement> remaining, PlacementClient placementClient)
            throws InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        for (Placement placement : remaining) {
            DecisionDetails decision = DecisionDetails.dryRun(placementClient, placement);
            if (decision.clusters().stream()
                    .anyMatch(share -> share.cluster().value().equals(cluster))) {
                rows.add(row(placement, blockingReason(decision)));
            }
        }
        return rows;
    }

    /**
     * Returns the reason why another cluster was rejected. Cluster affinity is the least
     * informative reason, so any other is preferred.
     */
    private static String blockingReason(DecisionDetails decision) {
        return decision.verdicts().stream()
                .filter(verdict -> !verdict.refusedBy().isEmpty())
                .sorted(Comparator.comparing(verdict -> verdict.refusedBy().equals("affinity")))
                .map(PlacementVerdict::reason)
                .findFirst()
                .orElse("no better placement was found");
    }

    /** Returns the placements that are assigned to the cluster or still run there. */
    private List<Placement> remainingPlacements(ControlClient control) {
        return control
                .list(ControlClient.path(ResourceType.PLACEMENTS, "v1alpha1", Namespace.NONE, ""))
                .stream()
                .map(Placement::read)
                .filter(placement -> placement.spec().request().pods() > 0)
                .filter(this::usesCluster)
                .toList();
    }

    private boolean usesCluster(Placement placement) {
        return placement.spec().clusters().stream()
                        .anyMatch(share -> share.cluster().value().equals(cluster))
                || placement.status().clusters().stream()
                        .filter(status -> status.cluster().value().equals(cluster))
                        .anyMatch(status -> status.observed().pods() > 0);
    }

    private static List<String> row(Placement placement, String reason) {
        return List.of(placement.namespace().name(), placement.workload().toString(), reason);
    }

    private static String table(List<List<String>> placements) {
        List<List<String>> rows = new ArrayList<>(placements);
        rows.addFirst(List.of("NAMESPACE", "WORKLOAD", "WHY"));
        return ExplainReport.table(rows).stripTrailing();
    }
}
