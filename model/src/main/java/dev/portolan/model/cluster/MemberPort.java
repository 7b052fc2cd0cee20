package dev.portolan.model.cluster;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The interface through which the leader's control loops read and write objects in member clusters.
 *
 * <p>Thread-safe. Each call blocks up to a timeout, and throws {@link MemberException} if the
 * member is unreachable or rejects the request.
 */
public interface MemberPort {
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
    void delete(ClusterName member, ResourceKey key, Term term);
}
