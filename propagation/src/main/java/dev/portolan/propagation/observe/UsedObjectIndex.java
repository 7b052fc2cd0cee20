package dev.portolan.propagation.observe;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ObjectReferences;
import dev.portolan.model.workload.PodTemplatePaths;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The objects in a member cluster that a pod needs, now or when it is created again: those that a
 * pod, a workload or a retained revision names, the Secrets of ServiceAccounts, and the Services
 * that lead to a pod. Not thread-safe.
 */
final class UsedObjectIndex {
    /**
     * The field of a reduced object that lists its references, as in {@code secrets/a secrets/b}.
     */
    private static final String CACHED_FIELD = "uses";

    private static final JsonPointer REVISION_TEMPLATE = JsonPointer.compile("/data/spec/template");

    /** Nearly every pod names these objects, which Kubernetes maintains itself. */
    private static final Set<String> BUILT_IN =
            Set.of("configmaps/kube-root-ca.crt", "serviceaccounts/default");

    private final Multiset<ResourceKey> userCounts = HashMultiset.create();
    private PersistentSet<ResourceKey> used = PersistentSet.empty();

    /** Adds an object's references to the reduced form in which it is cached. */
    static void retain(ResourceType type, Document object, ObjectNode reduced) {
        String references = encode(inPodSpec(type, object));
        if (!references.isEmpty()) {
            reduced.put(CACHED_FIELD, references);
        }
    }

    /** Returns the objects in use, whether or not they exist. The result is immutable. */
    Set<ResourceKey> used() {
        return used;
    }

    /** Follows a change of an object of any type. */
    void onChanged(ResourceKey user, Optional<Document> old, Optional<Document> cached) {
        String before = old.map(object -> referencesOf(user, object)).orElse("");
        String after = cached.map(object -> referencesOf(user, object)).orElse("");
        if (!before.equals(after)) {
            decode(after, user.namespace()).forEach(key -> count(key, 1));
            decode(before, user.namespace()).forEach(key -> count(key, -1));
        }
    }

    void onPodChanged(Optional<PodGroup> before, Optional<PodGroup> after) {
        if (!before.map(PodGroup::spec).equals(after.map(PodGroup::spec))) {
            usedBy(after).forEach(key -> count(key, 1));
            usedBy(before).forEach(key -> count(key, -1));
        }
    }

    private static Stream<ResourceKey> usedBy(Optional<PodGroup> pod) {
        return pod.stream()
                .flatMap(found -> found.spec().uses().stream())
                .filter(key -> !BUILT_IN.contains(key.type() + "/" + key.name()));
    }

    private void count(ResourceKey key, int change) {
        userCounts.setCount(key, userCounts.count(key) + change);
        used = used.updated(key, userCounts.contains(key));
    }

    private static String referencesOf(ResourceKey user, Document object) {
        ResourceType type = user.type();
        if (templatePath(type).isPresent()) {
            return object.optionalText(CACHED_FIELD)
                    .orElseGet(() -> encode(inPodSpec(type, object)));
        }
        if (type.equals(ResourceType.SERVICE_ACCOUNTS) && !ManagedMetadata.isShared(user)) {
            return encode(ObjectReferences.kindSpecificReferences(object));
        }
        boolean leadsToPod =
                type.equals(ResourceType.ENDPOINT_SLICES)
                        && object.items("endpoints").stream()
                                .anyMatch(endpoint -> endpoint.has("targetRef"));
        return leadsToPod
                ? ResourceType.SERVICES
                        + "/"
                        + object.text("metadata", "labels", ServiceEndpoints.SERVICE_LABEL)
                : "";
    }

    private static Set<ResourceKey> inPodSpec(ResourceType type, Document object) {
        boolean hasFinished = JobOutcome.appliesTo(type) && JobOutcome.of(object).isPresent();
        return templatePath(type)
                .filter(_ -> !hasFinished)
                .<Set<ResourceKey>>map(path ->
                        ObjectReferences.inPodSpec(
                                object.node().at(path).path("spec"), object.namespace()))
                .orElse(Set.of());
    }

    private static Optional<JsonPointer> templatePath(ResourceType type) {
        return type.equals(ResourceType.CONTROLLER_REVISIONS)
                ? Optional.of(REVISION_TEMPLATE)
                : PodTemplatePaths.of(type);
    }

    /** Kubernetes does not validate every reference, so a name may have a space. */
    private static String encode(Set<ResourceKey> keys) {
        return keys.stream()
                .map(key -> key.type() + "/" + key.name())
                .filter(reference -> !BUILT_IN.contains(reference) && !reference.contains(" "))
                .collect(Collectors.joining(" "));
    }

    private static Stream<ResourceKey> decode(String references, Namespace namespace) {
        return Splitter.on(' ')
                .splitToStream(references)
                .map(reference -> reference.split("/", 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> new ResourceKey(ResourceType.parse(parts[0]), namespace, parts[1]))
                .map(ResourceKey::interned);
    }
}
