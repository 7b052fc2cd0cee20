package dev.portolan.daemon.command;

import dev.portolan.daemon.client.ControlClient;
import dev.portolan.daemon.client.PlacementClient;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A poller that waits until a drained cluster runs no workloads, and reports the workloads that cannot move.
 */
record DrainWait(String cluster, int timeoutSeconds) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
 * Waits and prints progress. Returns false if the timeout expires or no remaining workload can move.
 */
    boolean await(ControlClient control, PlacementClient placing, PrintWriter out)
            throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        int before = -1;
        List<Placement> left = left(control);
        while (!left.isEmpty() && System.nanoTime() < end) {
            if (left.size() != before) {
                before = left.size();
                out.println("  placements remaining on " + cluster + ": " + before);
                out.flush();
            } else {
                List<List<String>> staying = staying(left, placing);
                if (staying.size() == left.size()) {
                    out.println("these workloads cannot leave " + cluster + ":\n" + table(staying));
                    out.flush();
                    return false;
                }
            }
            Thread.sleep(POLL_INTERVAL);
            left = left(control);
        }
        out.println(
                left.isEmpty()
                        ? cluster + " is empty"
                        : "timed out after " + timeoutSeconds + " s; workloads remain on " + cluster + ":\n" + table(left.stream().map(placement -> row(placement, placement.status().reason())).toList()));
        out.flush();
        return left.isEmpty();
    }

    /** Returns a row for each placement that a new decision would leave on the cluster. */
    private List<List<String>> staying(List<Placement> left, PlacementClient placing)
            throws InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        for (Placement placement : left) {
            Preview now = Preview.now(placing, placement);
            if (now.clusters().stream()
                    .anyMatch(share -> share.cluster().value().equals(cluster))) {
                rows.add(row(placement, why(now)));
            }
        }
        return rows;
    }

    /**
 * Returns the reason why another cluster was rejected. Cluster affinity is the least informative reason, so any other is preferred.
 */
    private static String why(Preview now) {
        return now.verdicts().stream()
                .filter(verdict -> !verdict.refusedBy().isEmpty())
                .sorted(Comparator.comparing(verdict -> verdict.refusedBy().equals("affinity")))
                .map(Verdict::reason)
                .findFirst()
                .orElse("no better placement was found");
    }

    /** Returns the placements that are assigned to the cluster or still run there. */
    private List<Placement> left(ControlClient control) {
        return control
                .list(ControlClient.path(ResourceType.PLACEMENTS, "v1alpha1", Namespace.NONE, ""))
                .stream()
                .map(Placement::read)
                .filter(placement -> placement.spec().request().pods() > 0)
                .filter(this::isThere)
                .toList();
    }

    private boolean isThere(Placement placement) {
        return placement.spec().clusters().stream()
                        .anyMatch(share -> share.cluster().value().equals(cluster))
                || placement.status().clusters().stream()
                        .filter(seen -> seen.cluster().value().equals(cluster))
                        .anyMatch(seen -> seen.observed().pods() > 0);
    }

    private static List<String> row(Placement placement, String why) {
        return List.of(placement.namespace().name(), placement.workload().toString(), why);
    }

    private static String table(List<List<String>> placements) {
        List<List<String>> rows = new ArrayList<>(placements);
        rows.addFirst(List.of("NAMESPACE", "WORKLOAD", "WHY"));
        return ExplainReport.table(rows).stripTrailing();
    }
}
