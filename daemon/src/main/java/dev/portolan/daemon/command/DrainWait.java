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

/** Waits until a drained cluster runs no workloads, and reports those that cannot leave. */
record DrainWait(String cluster, int timeoutSeconds) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** Returns true if the cluster is empty. */
    boolean await(ControlClient control, PlacementClient placing, PrintWriter out)
            throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(timeoutSeconds).toNanos();
        int before = -1;
        List<Placement> left = left(control);
        while (!left.isEmpty() && System.nanoTime() < end) {
            if (left.size() != before) {
                before = left.size();
                out.println("  " + before + " placements have work on " + cluster);
                out.flush();
            } else {
                List<List<String>> staying = staying(left, placing);
                if (staying.size() == left.size()) {
                    out.println("the rest stays on " + cluster + ":\n" + table(staying));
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
                        : "after "
                                + timeoutSeconds
                                + " s there is still work on "
                                + cluster
                                + ":\n"
                                + table(
                                        left.stream()
                                                .map(placement ->
                                                        row(placement, placement.status().reason()))
                                                .toList()));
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

    /** Returns another cluster's refusal; one by the policy's affinity explains least. */
    private static String why(Preview now) {
        return now.verdicts().stream()
                .filter(verdict -> !verdict.refusedBy().isEmpty())
                .sorted(Comparator.comparing(verdict -> verdict.refusedBy().equals("affinity")))
                .map(Verdict::reason)
                .findFirst()
                .orElse("nothing better is found");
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
