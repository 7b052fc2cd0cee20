package dev.portolan.cli.report;

import dev.portolan.model.placement.PlacementVerdict;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A table of the scheduler's verdicts, each of which holds one cluster's scores or the filter that
 * rejected it. There is one row per cluster and one column per score, followed by the reasons. Rows
 * are ordered by assigned replicas and then by score; rejected clusters come last.
 */
public enum VerdictTable {
    /** Gives reasons only for the clusters that were rejected or got no replicas. */
    BRIEF,
    /** Gives every cluster's reason, and the weight and measurement behind each score. */
    DETAILED;

    private static final String NONE = "-";
    private static final Comparator<PlacementVerdict> ORDER =
            Comparator.comparingInt((PlacementVerdict verdict) -> -verdict.replicas())
                    .thenComparing(VerdictTable::isRejected)
                    .thenComparingDouble(verdict -> -verdict.total());

    /**
     * Returns lines of at most 120 characters. Columns that do not fit continue in another table.
     */
    public String format(List<PlacementVerdict> verdicts) {
        List<PlacementVerdict> sorted = verdicts.stream().sorted(ORDER).toList();
        String reasons = sorted.stream().map(this::reasons).collect(Collectors.joining());
        return tables(sorted) + (reasons.isEmpty() ? "" : "\n" + reasons);
    }

    private static String tables(List<PlacementVerdict> verdicts) {
        List<String> names = column("CLUSTER", verdicts, verdict -> verdict.cluster().value());
        StringBuilder text = new StringBuilder();
        List<List<String>> columns = new ArrayList<>(List.of(names));
        for (List<String> column : numberColumns(verdicts)) {
            if (columns.stream().mapToInt(VerdictTable::width).sum() + width(column)
                    > WrappedText.WIDTH) {
                text.append(table(columns)).append('\n');
                columns = new ArrayList<>(List.of(names));
            }
            columns.add(column);
        }
        return text.append(table(columns)).toString();
    }

    /**
     * Returns the numeric columns. FITS is the number of replicas that the cluster has capacity
     * for; a negative value means that the cluster was rejected before they were counted.
     */
    private static List<List<String>> numberColumns(List<PlacementVerdict> verdicts) {
        List<List<String>> columns = new ArrayList<>();
        columns.add(
                column(
                        "REPLICAS",
                        verdicts,
                        verdict ->
                                isRejected(verdict) && verdict.replicas() == 0
                                        ? NONE
                                        : verdict.replicas()));
        columns.add(
                column(
                        "FITS",
                        verdicts,
                        verdict -> verdict.fits().map(String::valueOf).orElse(NONE)));
        columns.add(
                column(
                        "SCORE",
                        verdicts,
                        verdict ->
                                isRejected(verdict)
                                        ? NONE
                                        : String.format(Locale.ROOT, "%.1f", verdict.total())));
        verdicts.stream()
                .flatMap(verdict -> verdict.scores().stream())
                .map(PlacementVerdict.Score::name)
                .distinct()
                .map(name ->
                        column(
                                name.toUpperCase(Locale.ROOT),
                                verdicts,
                                verdict -> score(verdict, name)))
                .forEach(columns::add);
        return columns;
    }

    private static List<String> column(
            String heading,
            List<PlacementVerdict> verdicts,
            Function<PlacementVerdict, Object> cell) {
        return Stream.concat(Stream.of(heading), verdicts.stream().map(cell).map(Object::toString))
                .toList();
    }

    private static String score(PlacementVerdict verdict, String name) {
        return verdict.scores().stream()
                .filter(score -> score.name().equals(name))
                .map(score -> Long.toString(Math.round(score.value())))
                .findFirst()
                .orElse(NONE);
    }

    /** Returns a column's width, including the two spaces before it. */
    private static int width(List<String> column) {
        return 2 + column.stream().mapToInt(String::length).max().orElse(0);
    }

    private static String table(List<List<String>> columns) {
        return ExplainReport.table(
                IntStream.range(0, columns.getFirst().size())
                        .mapToObj(row -> columns.stream().map(column -> column.get(row)).toList())
                        .toList());
    }

    private String reasons(PlacementVerdict verdict) {
        if (this == BRIEF && verdict.replicas() > 0 && !isRejected(verdict)) {
            return "";
        }
        String filter = isRejected(verdict) ? " (" + verdict.refusedBy() + " filter)" : "";
        var text =
                new StringBuilder(
                        WrappedText.of("  " + verdict.cluster() + filter + ": ", verdict.reason()));
        if (this == DETAILED) {
            for (PlacementVerdict.Score score : verdict.scores()) {
                String label =
                        "    %s %s, weight %s: "
                                .formatted(score.name(), Math.round(score.value()), score.weight());
                text.append(WrappedText.of(label, score.detail()));
            }
        }
        return text.toString();
    }

    private static boolean isRejected(PlacementVerdict verdict) {
        return !verdict.refusedBy().isEmpty();
    }
}
