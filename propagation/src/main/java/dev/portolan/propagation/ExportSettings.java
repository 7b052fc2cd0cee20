package dev.portolan.propagation;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ExportedMetadata;

import java.util.regex.Pattern;

/**
 * The DNS and traffic settings of an exported service, read from its ServiceExport or Service.
 *
 * @param answer the annotation {@code portolan.dev/answer}: {@code gateways}, or empty
 * @param drained the comma-separated members that get no new clients while others can take them;
 *     {@code true} means every member to which the annotation applies. Kept as text, because a set
 *     takes 15 times the memory
 * @param metadata the labels and annotations to copy to the service's imports
 */
public record ExportSettings(
        String answer, String drained, ExportedMetadata metadata, AllowedCallers callers) {
    public static final ExportSettings NONE =
            new ExportSettings("", "", ExportedMetadata.NONE, AllowedCallers.ALL);

    private static final String ALL_MEMBERS = "true";
    private static final int MAX_ANSWER_CHARACTERS = 63;
    private static final Pattern WHITE_SPACE = Pattern.compile("\\s+");

    public static ExportSettings of(Document object) {
        return new ExportSettings(
                MessageText.abbreviate(
                        object.text("metadata", "annotations", ManagedMetadata.ANSWER),
                        MAX_ANSWER_CHARACTERS),
                object.text("metadata", "annotations", ManagedMetadata.DRAINED),
                ExportedMetadata.of(object),
                AllowedCallers.of(object));
    }

    public boolean isDrained(ClusterName member) {
        String names = "," + WHITE_SPACE.matcher(drained).replaceAll("") + ",";
        return names.contains("," + ALL_MEMBERS + ",")
                || names.contains("," + member.value() + ",");
    }

    /**
     * Merges two settings. This instance takes precedence, except that the drained members of both
     * are combined, and that both must admit a caller.
     */
    public ExportSettings merge(ExportSettings fallback) {
        return new ExportSettings(
                answer.isEmpty() ? fallback.answer : answer,
                drained + "," + fallback.drained,
                metadata.mergedWith(fallback.metadata),
                callers.intersect(fallback.callers));
    }
}
