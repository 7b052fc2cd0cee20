package dev.portolan.compat.kubefed;

import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Optional;

/**
 * The native objects that stand for one KubeFed object.
 *
 * @param objects a template and its policies, a Secret and its MemberCluster, or a
 *     CustomResourceDefinition. A template that is placed nowhere has no policy. Empty if a problem
 *     is fatal, and for a ReplicaSchedulingPreference, which is part of its target's policy
 * @param copies the template, and its form in each member that has overrides, for validation
 * @param problems the fields of the source that have no equivalent, or are invalid
 */
public record Translation(List<Document> objects, List<Copy> copies, List<Problem> problems) {
    public Translation {
        objects = List.copyOf(objects);
        copies = List.copyOf(copies);
        problems = List.copyOf(problems);
    }

    /**
     * A field that is not translated.
     *
     * @param field the path in the source, such as {@code spec.overrides[0].clusterName}
     * @param fatal true if the whole object cannot be translated; false if only the field is lost
     */
    public record Problem(String field, String message, boolean fatal) {
        static Problem ignored(String field, String message) {
            return new Problem(field, message, false);
        }

        @Override
        public String toString() {
            return field + ": " + message;
        }
    }

    /**
     * An object as members receive it.
     *
     * @param field {@code spec.template}, or the entry of {@code spec.overrides} that shapes it
     */
    public record Copy(String field, Document object) {}

    /** Returns the problem that prevents the translation, if there is one. */
    public Optional<Problem> failure() {
        return problems.stream().filter(Problem::fatal).findFirst();
    }

    /** Returns the PlacementPolicy or ClusterPlacementPolicy among the objects. */
    public Optional<Document> policy() {
        return last(PlacementPolicy.KIND);
    }

    /** Returns the OverridePolicy or ClusterOverridePolicy of the template. */
    public Optional<Document> overrides() {
        return last(OverridePolicy.KIND)
                .filter(found ->
                        policy().filter(placing -> placing.name().equals(found.name()))
                                .isPresent());
    }

    private Optional<Document> last(String kind) {
        return objects.stream()
                .filter(object ->
                        object.has("spec", "resourceSelectors") && object.kind().endsWith(kind))
                .reduce((_, last) -> last);
    }
}
