package dev.portolan.model.cluster;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The interface through which the leader's control loops read and write objects in member clusters.
 *
 * <p>Thread-safe. Each call blocks up to a timeout, and throws {@link MemberException} if the
 * member is unreachable or rejects the request.
 */
public interface MemberPort {
    /** The types that are watched for the users of this port. They are never propagated. */
    List<ResourceType> WATCHED_TYPES =
            List.of(
                    ResourceType.VOLUME_GROUPS,
                    ResourceType.RETAINED_COPIES,
                    ResourceType.VOLUME_DRILLS);

    /** Returns false while every request to the member would fail at once, as after a start. */
    boolean isConnected(ClusterName member);

    Optional<Document> get(ClusterName member, ResourceKey key);

    /**
     * Lists the objects of a type that have all of {@code labels}, in one namespace or, for {@link
     * Namespace#NONE}, in all.
     */
    List<Document> list(
            ClusterName member, ResourceType type, Namespace namespace, Map<String, String> labels);

    /**
     * Writes an object by server-side apply as field manager {@code portolan}, and creates its
     * namespace if needed. To fence deposed leaders, it stores {@code term} in the annotation
     * {@code portolan.dev/term} and never overwrites an object with a higher term.
     *
     * @return the object as the member has stored it
     */
    Document apply(ClusterName member, Document object, Term term);

    /** Deletes an object if it exists, with the same fencing as {@link #apply}. */
    void delete(ClusterName member, ResourceKey key, RemovalCause cause, Term term);

    /**
     * Returns a member's objects as a watch last saw them, without a request. They may be out of
     * date, so they tell whether to act, and an act needs a read. Empty if no watch is in sync.
     *
     * @param type one of {@link #WATCHED_TYPES}; of any other, only some fields are cached
     */
    Optional<Map<ResourceKey, Document>> cached(ClusterName member, ResourceType type);

    /** Returns false if a watch is in sync, and shows no object that passes a test. */
    default boolean mayHave(ClusterName member, ResourceType type, Predicate<Document> test) {
        return cached(member, type)
                .map(objects -> objects.values().stream().anyMatch(test))
                .orElse(true);
    }

    /**
     * Announces each key whose object in {@link #cached} has changed in any member, also by the
     * start or end of a watch. The listener must not block.
     */
    ResourceStore.Subscription subscribe(Consumer<ResourceKey> listener);
}
