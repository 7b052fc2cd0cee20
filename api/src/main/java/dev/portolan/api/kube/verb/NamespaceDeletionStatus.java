package dev.portolan.api.kube.verb;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The conditions with which Kubernetes says what holds a terminating namespace. Pure. */
final class NamespaceDeletionStatus {
    private NamespaceDeletionStatus() {}

    /**
     * Returns true if a finalizer other than Kubernetes' own, which stands for the content, holds
     * the namespace.
     */
    static boolean hasFinalizer(Document namespace) {
        return !ObjectFields.finalizers(namespace).isEmpty()
                || namespace.items("spec", "finalizers").stream()
                        .anyMatch(name -> !name.asText().equals("kubernetes"));
    }

    static Document report(Document namespace, List<StoredObject> remaining, Instant now) {
        String content =
                count(remaining.stream().map(object -> object.key().type().toString()), "has");
        String finalizers =
                count(
                        remaining.stream()
                                .flatMap(object ->
                                        ObjectFields.finalizers(object.content()).stream()),
                        "in");
        Instant time = now.truncatedTo(ChronoUnit.SECONDS);
        List<Condition> conditions =
                List.of(
                        Condition.of(
                                "NamespaceDeletionDiscoveryFailure",
                                false,
                                "ResourcesDiscovered",
                                "All resources are known",
                                time),
                        Condition.of(
                                "NamespaceDeletionGroupVersionParsingFailure",
                                false,
                                "ParsedGroupVersions",
                                "All versions are known",
                                time),
                        Condition.of(
                                "NamespaceDeletionContentFailure",
                                false,
                                "ContentDeleted",
                                "No deletion has failed",
                                time),
                        content.isEmpty()
                                ? Condition.of(
                                        "NamespaceContentRemaining",
                                        false,
                                        "ContentRemoved",
                                        "No object remains",
                                        time)
                                : Condition.of(
                                        "NamespaceContentRemaining",
                                        true,
                                        "SomeResourcesRemain",
                                        content,
                                        time),
                        finalizers.isEmpty()
                                ? Condition.of(
                                        "NamespaceFinalizersRemaining",
                                        false,
                                        "ContentHasNoFinalizers",
                                        "No object has a finalizer",
                                        time)
                                : Condition.of(
                                        "NamespaceFinalizersRemaining",
                                        true,
                                        "SomeFinalizersRemain",
                                        finalizers,
                                        time));
        return namespace.edit(root ->
                conditions.forEach(condition -> condition.putInto(root.withObject("/status"))));
    }

    private static String count(Stream<String> names, String verb) {
        return MessageText.abbreviate(
                names
                        .collect(
                                Collectors.groupingBy(
                                        name -> name, TreeMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .map(entry ->
                                entry.getKey()
                                        + " "
                                        + verb
                                        + " "
                                        + entry.getValue()
                                        + " resource instances")
                        .collect(Collectors.joining(", ")));
    }
}
