package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The annotation {@link ManagedMetadata#MUTATED}, which hands a copy's drift baseline to the next
 * leader. Where drift is corrected, that leader learns the baseline by applying the copy again. The
 * first line is the digest of the manifest, and each further line a field path. Pure.
 */
final class MutationMark {
    /** Leaves most of an object's 256 KiB of annotations to its author. */
    private static final int MAX_CHARACTERS = 32 * 1024;

    private MutationMark() {}

    /** Returns the recorded paths; none if they belong to another manifest. */
    static Set<String> of(Document copy) {
        List<String> lines = text(copy).lines().toList();
        return lines.indexOf(ManagedMetadata.contentDigest(copy)) == 0
                ? Set.copyOf(lines.subList(1, lines.size()))
                : Set.of();
    }

    /** Returns the JSON merge patch that records a baseline, unless the copy has it. */
    static Optional<Document> patch(Document copy, Set<String> baseline) {
        String mark =
                baseline.isEmpty()
                        ? ""
                        : ManagedMetadata.contentDigest(copy)
                                + "\n"
                                + String.join("\n", new TreeSet<>(baseline));
        return mark.equals(text(copy)) || mark.length() > MAX_CHARACTERS
                ? Optional.empty()
                : Optional.of(
                        Document.empty()
                                .edit(root ->
                                        root.withObject("/metadata/annotations")
                                                .put(
                                                        ManagedMetadata.MUTATED,
                                                        mark.isEmpty() ? null : mark)));
    }

    private static String text(Document copy) {
        return copy.text("metadata", "annotations", ManagedMetadata.MUTATED);
    }
}
