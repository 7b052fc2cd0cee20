package dev.portolan.benchmarks;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Json;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** The results of one suite, which can be formatted for a terminal or as a JSON result file. */
public record BenchmarkReport(
        String area, Instant startedAt, Machine machine, boolean quick, List<ResultRow> rows) {
    public BenchmarkReport {
        rows = List.copyOf(rows);
    }

    /** The environment of a run. The component names are keys in the result file. */
    public record Machine(
            int cores, long memoryMebibytes, String cpu, String os, String jdk, String commit) {}

    public boolean missesAnyGoal() {
        return rows.stream().anyMatch(row -> !row.meetsGoal());
    }

    /** Formats a row as one line: verdict, measured value, goal, label, and the peer's result. */
    public static String formatLine(ResultRow row) {
        return "%-5s %18s  goal %-18s  %s%s"
                .formatted(
                        row.meetsGoal() ? "ok" : "short",
                        formatNumber(row.measured()) + " " + row.unit(),
                        formatGoal(row),
                        row.label(),
                        row.peer().map(peer -> " [" + peer + "]").orElse(""));
    }

    public String toJson() {
        ObjectNode root = Json.mapper().createObjectNode();
        root.put("area", area).put("at", startedAt.toString()).put("quick", quick);
        root.set("machine", Json.tree(machine));
        ArrayNode list = root.putArray("rows");
        for (ResultRow row : rows) {
            list.addObject()
                    .put("what", row.label())
                    .put("reached", row.measured())
                    .put("unit", row.unit())
                    .put("goal", formatGoal(row))
                    .put("peer", row.peer().orElse(""))
                    .put("verdict", row.meetsGoal() ? "ok" : "short");
        }
        return root.toPrettyString() + "\n";
    }

    private static String formatGoal(ResultRow row) {
        return switch (row.goal()) {
            case ResultRow.Goal.AtMost atMost ->
                    "≤ " + formatNumber(atMost.bound()) + " " + row.unit();
            case ResultRow.Goal.AtLeast atLeast ->
                    "≥ " + formatNumber(atLeast.bound()) + " " + row.unit();
        };
    }

    private static String formatNumber(double value) {
        return value >= 100 || !Double.isFinite(value)
                ? String.format(Locale.ROOT, "%,.0f", value)
                : new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString();
    }
}
