package dev.portolan.cli.command;

import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.report.DecisionDetails;
import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A poller that waits until a drained cluster runs no workloads, and reports the workloads that
 * cannot move.
 */
final class DrainWaiter {
    private static final ConditionPoller POLLER = new ConditionPoller(Duration.ofMillis(500));

    private static final int MAX_POLLS_BETWEEN_LISTS = 32;

    private final String cluster;
    private final int timeoutSeconds;

    /** The placements that the last poll found on the cluster. */
    private List<Placement> remaining = List.of();

    /** The polls since the number of remaining placements last changed. */
    private int idlePolls;

    /** The requests of a poll. */
    interface Source {
        List<Placement> list();

        Optional<Placement> refresh(Placement placement);

        DecisionDetails dryRun(Placement placement) throws InterruptedException;
    }

    private record ControlSource(ControlClient control, GrpcCaller grpc) implements Source {
        @Override
        public List<Placement> list() {
            return control.list(ResourceType.PLACEMENTS, Namespace.NONE).stream()
                    .map(Placement::read)
                    .toList();
        }

        @Override
        public Optional<Placement> refresh(Placement placement) {
            return control.find(ResourceType.PLACEMENTS, placement.namespace(), placement.name())
                    .map(Placement::read);
        }

        @Override
        public DecisionDetails dryRun(Placement placement) throws InterruptedException {
            return DecisionDetails.dryRun(grpc, placement);
        }
    }

    DrainWaiter(String cluster, int timeoutSeconds) {
        this.cluster = cluster;
        this.timeoutSeconds = timeoutSeconds;
    }

    /**
     * Waits and prints progress. The result is FAILURE if no remaining workload can move, and
     * UNFINISHED after the timeout.
     */
    ExitCode await(ControlClient control, GrpcCaller grpc, PrintWriter out)
            throws InterruptedException {
        Optional<String> end =
                POLLER.await(
                        Duration.ofSeconds(timeoutSeconds),
                        () -> poll(new ControlSource(control, grpc), out));
        out.println(end.orElseGet(this::timeoutMessage));
        out.flush();
        return end.isEmpty()
                ? ExitCode.UNFINISHED
                : remaining.isEmpty() ? ExitCode.SUCCESS : ExitCode.FAILURE;
    }

    /** A workload that has not left the cluster. */
    record Remaining(String namespace, String workload) {}

    List<Remaining> remaining() {
        return remaining.stream()
                .map(placement ->
                        new Remaining(
                                placement.namespace().name(), placement.workload().toString()))
                .toList();
    }

    /**
     * Returns the final message, or empty while workloads can still move. One remaining placement
     * proves that the drain goes on, so the others are listed ever less often while it stays.
     */
    Optional<String> poll(Source source, PrintWriter out) throws InterruptedException {
        idlePolls++;
        boolean isListDue =
                Integer.bitCount(idlePolls) == 1 || idlePolls % MAX_POLLS_BETWEEN_LISTS == 0;
        if (!isListDue
                && source.refresh(remaining.getFirst()).filter(this::usesCluster).isPresent()) {
            return Optional.empty();
        }
        int previousCount = remaining.size();
        remaining = remainingPlacements(source);
        if (remaining.isEmpty()) {
            return Optional.of(cluster + " is empty");
        }
        if (remaining.size() != previousCount) {
            idlePolls = 0;
            out.println("  placements remaining on " + cluster + ": " + remaining.size());
            out.flush();
            return Optional.empty();
        }
        List<List<String>> blocked = blockedRows(source);
        return blocked.size() == remaining.size()
                ? Optional.of("these workloads cannot leave " + cluster + ":\n" + table(blocked))
                : Optional.empty();
    }

    private String timeoutMessage() {
        List<List<String>> rows =
                remaining.stream()
                        .map(placement -> row(placement, waitingReason(placement)))
                        .toList();
        return "timed out after %d s; workloads remain on %s:\n%s\nthe drain continues; to follow it, run the same command again"
                .formatted(timeoutSeconds, cluster, table(rows));
    }

    private String waitingReason(Placement placement) {
        if (placement.isTrue(Placement.SUSPENDED)) {
            return Condition.find(placement.status().conditions(), Placement.SUSPENDED)
                    .orElseThrow()
                    .message();
        }
        if (placement.workload().isCronJob() && !isAssigned(placement)) {
            return "assigned elsewhere; waits for its runs to end";
        }
        return isAssigned(placement)
                ? placement.status().reason()
                : "assigned elsewhere, but " + cluster + " has not reported that its pods are gone";
    }

    /**
     * Returns a row for each placement that a new decision would leave on the cluster, up to the
     * first that can move.
     */
    private List<List<String>> blockedRows(Source source) throws InterruptedException {
        List<List<String>> rows = new ArrayList<>();
        for (Placement placement : remaining) {

            DecisionDetails decision = source.dryRun(placement);
            if (decision.clusters().stream()
                    .noneMatch(share -> share.cluster().value().equals(cluster))) {
                break;
            }
            rows.add(row(placement, blockingReason(decision)));
        }
        return rows;
    }

    /**
     * Returns the toleration, or else the reason why another cluster was rejected. Cluster affinity
     * is the least informative reason, so any other is preferred.
     */
    private String blockingReason(DecisionDetails decision) {
        // Only a cluster that may keep its replicas has scores.
        if (decision.verdicts().stream()
                .anyMatch(verdict ->
                        verdict.cluster().value().equals(cluster) && !verdict.scores().isEmpty())) {
            return "its policy tolerates the taint " + Taint.DRAINED;
        }
        return decision.verdicts().stream()
                .filter(verdict -> !verdict.refusedBy().isEmpty())
                .sorted(
                        Comparator.comparing(
                                verdict -> verdict.refusedBy().equals(PlacementVerdict.LEFT_OUT)))
                .map(PlacementVerdict::reason)
                .findFirst()
                .orElse("no better placement was found");
    }

    /** Returns the placements that are assigned to the cluster or still run there. */
    private List<Placement> remainingPlacements(Source source) {
        return source.list().stream()
                .filter(placement -> placement.spec().request().pods() > 0)
                .filter(this::usesCluster)
                .toList();
    }

    private boolean usesCluster(Placement placement) {
        return isAssigned(placement)
                || placement.status().clusters().stream()
                        .filter(status -> status.cluster().value().equals(cluster))
                        .anyMatch(status -> status.observed().pods() > 0);
    }

    private boolean isAssigned(Placement placement) {
        return placement.spec().clusters().stream()
                .anyMatch(share -> share.cluster().value().equals(cluster));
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
