package dev.portolan.model.workload;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The progress of a custom object that runs once. Its status may have no field for that, so an
 * annotation holds it: {@code UID finished alpha beta}. With the UID, an exported manifest runs
 * again. A user who edits it can only stop or repeat their own run.
 *
 * @param startedIn the assigned members in which a pod has had a node
 */
public record CustomRun(boolean finished, Set<ClusterName> startedIn) {
    public static final String ANNOTATION = "portolan.dev/run";

    private static final CustomRun NONE = new CustomRun(false, Set.of());

    public CustomRun {
        startedIn = ImmutableSortedSet.copyOf(startedIn);
    }

    public static CustomRun of(Document template) {
        List<String> words =
                Splitter.on(' ').splitToList(template.text("metadata", "annotations", ANNOTATION));
        return words.size() < 2 || !words.getFirst().equals(template.uid())
                ? NONE
                : new CustomRun(
                        words.get(1).equals("finished"),
                        words.stream()
                                .skip(2)
                                .flatMap(word -> ClusterName.tryParse(word).stream())
                                .collect(Collectors.toSet()));
    }

    public Document recordIn(Document template) {
        String text =
                template.uid()
                        + (finished ? " finished " : " started ")
                        + Joiner.on(' ').join(startedIn);
        return template.edit(
                root -> root.withObject("/metadata/annotations").put(ANNOTATION, text));
    }
}
