package dev.portolan.cli.report;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.propagation.diff.FleetDiff;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** The text form of a {@link FleetDiff}: unified diffs, then the moves, then the notes. Pure. */
public final class DiffReport {
    /** The keys are sorted, because a merge may reorder them. */
    private static final YAMLMapper YAML =
            YAMLMapper.builder()
                    .enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED)
                    .enable(YAMLGenerator.Feature.MINIMIZE_QUOTES)
                    .enable(YAMLGenerator.Feature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                    .disable(YAMLGenerator.Feature.SPLIT_LINES)
                    .disable(YAMLGenerator.Feature.WRITE_DOC_START_MARKER)
                    .build();

    private DiffReport() {}

    public static String format(FleetDiff diff) {
        List<String> lines = new ArrayList<>();
        for (FleetDiff.CopyChange change : diff.copies()) {
            String subject =
                    change.object()
                            + " in "
                            + change.members().stream()
                                    .map(ClusterName::value)
                                    .collect(Collectors.joining(", "));
            lines.add("--- " + subject + (change.before().isEmpty() ? " (absent)" : ""));
            lines.add("+++ " + subject + (change.after().isEmpty() ? " (removed)" : ""));
            lines.addAll(UnifiedDiff.hunks(yaml(change.before()), yaml(change.after())));
        }
        for (FleetDiff.Move move : diff.moves()) {
            lines.add(
                    "Replicas of %s: %s -> %s%s"
                            .formatted(
                                    move.object(),
                                    ExplainReport.formatClusters(move.before()),
                                    ExplainReport.formatClusters(move.after()),
                                    move.unplaced() == 0
                                            ? ""
                                            : "; "
                                                    + move.unplaced()
                                                    + " unplaced: "
                                                    + move.reason()));
        }
        diff.notes().forEach(note -> lines.add("Note: " + note));
        return lines.isEmpty() ? "No member would change." : String.join("\n", lines);
    }

    private static List<String> yaml(Optional<Document> copy) {
        try {
            return copy.isEmpty()
                    ? List.of()
                    : YAML.writeValueAsString(copy.get().node()).lines().toList();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialise a manifest as YAML", e);
        }
    }
}
