package dev.portolan.propagation.apply;

import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;

import java.util.Set;

/**
 * The namespaces in which propagation is suspended. Objects that are already in member clusters
 * stay.
 *
 * @param unreadable namespaces with an unreadable Placement; nothing is deleted there
 * @param oversized namespaces whose copies would take too much of the leader's memory; nothing is
 *     applied there
 */
public record NamespaceHolds(Set<Namespace> unreadable, Set<Namespace> oversized) {
    public static final NamespaceHolds NONE = new NamespaceHolds(Set.of(), Set.of());

    static final String UNREADABLE_MESSAGE =
            "stays while a Placement of its namespace is unreadable";
    static final String OVERSIZED_MESSAGE =
            "is set aside: the namespace's objects, multiplied by their clusters, exceed its share"
                    + " of the control node's memory; place fewer or smaller objects, or raise"
                    + " the Java heap size";

    /**
     * The leader holds a JSON tree of each copy in the informer cache, and two more while it writes
     * it.
     */
    private static final int TREES_PER_COPY = 3;

    public NamespaceHolds {
        unreadable = ImmutableCopy.of(unreadable);
        oversized = ImmutableCopy.of(oversized);
    }

    /** Returns the memory that an object's copies on all members count against its namespace. */
    public static long bytesOf(DesiredObject desired) {
        return desired.key().namespace().isNone()
                ? 0
                : TREES_PER_COPY
                        * desired.template().content().treeBytes()
                        * desired.shares().size();
    }
}
