package dev.portolan.daemon.report;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The text output of {@code portolan explain}, and the table layout that other commands share. */
public final class ExplainReport {
    private ExplainReport() {}

    /**
     * Formats a placement: the decision, each cluster's verdict, messages from the members, and
     * earlier decisions.
     *
     * <p>Capacity and latency change after a decision, so the report shows the current scores if
     * they are known. If they would lead to a different placement, it shows the original scores
     * too.
     *
     * @param original the decision with its original scores; if empty, the top-ranked verdicts
     *     stored in the Placement are used
     * @param current a dry run against the current state; empty if unavailable or not requested
     */
    public static String of(
            Placement placement,
            Optional<DecisionDetails> original,
            Optional<DecisionDetails> current) {
        List<PlacementVerdict> originalVerdicts =
                original.map(DecisionDetails::verdicts).orElse(placement.status().verdicts());
        StringBuilder text = new StringBuilder();
        Placement.Spec spec = placement.spec();
        text.append(spec.workload().kind().toLowerCase(Locale.ROOT))
                .append('/')
                .append(spec.workload().name());
        if (!placement.namespace().isNone()) {
            text.append(" in ").append(placement.namespace());
        }
        text.append(": ").append(formatClusters(spec.clusters())).append('\n');
        text.append("  why      ").append(placement.status().reason()).append('\n');
        text.append("  policy   ").append(spec.policy()).append('\n');
        text.append("  decided  at revision ").append(spec.basedOn()).append('\n');
        text.append(
                current.map(dryRun -> compareWithCurrent(placement, originalVerdicts, dryRun))
                        .orElseGet(() -> "\n" + verdictTable(originalVerdicts)));
        placement.status().clusters().stream()
                .filter(cluster -> !cluster.message().isEmpty())
                .forEach(cluster ->
                        text.append("  ! ")
                                .append(cluster.cluster())
                                .append(": ")
                                .append(cluster.message())
                                .append('\n'));
        if (placement.status().history().size() > 1) {
            text.append("\n  earlier decisions\n");
            placement.status().history().stream()
                    .skip(1)
                    .forEach(decision ->
                            text.append("    ")
                                    .append(decision.at())
                                    .append("  ")
                                    .append(formatClusters(decision.clusters()))
                                    .append("  ")
                                    .append(decision.reason())
                                    .append('\n'));
        }
        return text.toString();
    }

    private static String compareWithCurrent(
            Placement placement, List<PlacementVerdict> originalVerdicts, DecisionDetails current) {
        if (Set.copyOf(current.clusters()).equals(Set.copyOf(placement.spec().clusters()))) {
            return "  now      unchanged; scores at revision "
                    + current.basedOn()
                    + ":\n\n"
                    + verdictTable(current.verdicts());
        }
        return "  now      "
                + formatClusters(current.clusters())
                + " would be chosen at revision "
                + current.basedOn()
                + "; the workload is rescheduled when an input changes\n\n  scores at revision "
                + placement.spec().basedOn()
                + "\n"
                + verdictTable(originalVerdicts)
                + "\n  scores at revision "
                + current.basedOn()
                + "\n"
                + verdictTable(current.verdicts());
    }

    /**
     * Returns a table with one row per cluster, ordered by assigned replicas and then by score.
     * Rejected clusters come last.
     */
    public static String verdictTable(List<PlacementVerdict> verdicts) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CLUSTER", "REPLICAS", "FITS", "SCORE", "WHY"));
        verdicts.stream()
                .sorted((a, b) ->
                        a.replicas() != b.replicas()
                                ? Integer.compare(b.replicas(), a.replicas())
                                : a.refusedBy().isEmpty() != b.refusedBy().isEmpty()
                                        ? Boolean.compare(
                                                !a.refusedBy().isEmpty(), !b.refusedBy().isEmpty())
                                        : Double.compare(b.total(), a.total()))
                .forEach(verdict -> rows.add(row(verdict)));
        return table(rows);
    }

    /**
     * Returns text such as {@code aws-frankfurt=2, gcp-london=1}, or {@code nowhere} for an empty
     * list.
     */
    public static String formatClusters(List<ClusterReplicas> clusters) {
        return clusters.isEmpty()
                ? "nowhere"
                : clusters.stream()
                        .map(share ->
                                share.replicas() == 0
                                        ? share.cluster().value()
                                        : share.cluster() + "=" + share.replicas())
                        .collect(Collectors.joining(", "));
    }

    /** Formats a table. Each column is padded to its widest cell and preceded by two spaces. */
    public static String table(List<List<String>> rows) {
        int columns = rows.getFirst().size();
        int[] widths = new int[columns];
        rows.forEach(row -> {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        });
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append("  ")
                        .append(row.get(i))
                        .append(" ".repeat(widths[i] - row.get(i).length()));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }

    private static List<String> row(PlacementVerdict verdict) {
        if (!verdict.refusedBy().isEmpty()) {
            return List.of(
                    verdict.cluster().value(),
                    verdict.replicas() == 0 ? "-" : Integer.toString(verdict.replicas()),
                    verdict.fits() < 0 ? "-" : Integer.toString(verdict.fits()),
                    "-",
                    "refused by " + verdict.refusedBy() + ": " + verdict.reason());
        }
        String scores =
                verdict.scores().stream()
                        .map(score ->
                                "%s %.0f (%s)"
                                        .formatted(score.name(), score.value(), score.detail()))
                        .collect(Collectors.joining(", "));
        return List.of(
                verdict.cluster().value(),
                Integer.toString(verdict.replicas()),
                verdict.fits() < 0 ? "-" : Integer.toString(verdict.fits()),
                "%.1f".formatted(verdict.total()),
                verdict.reason().isEmpty()
                        ? scores
                        : verdict.reason() + (scores.isEmpty() ? "" : "; " + scores));
    }
}
