package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.Schema;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An immutable set of field paths, stored as a trie. It is the in-memory form of {@code fieldsV1},
 * like {@code fieldpath.Set} in structured-merge-diff.
 *
 * @param members the elements that end a path at this node
 * @param children the non-empty sets of paths that continue through each element
 */
record FieldSet(SortedSet<PathElement> members, SortedMap<PathElement, FieldSet> children) {
    static final FieldSet EMPTY = new FieldSet(new TreeSet<>(), new TreeMap<>());
    private static final String SELF = ".";

    FieldSet {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        TreeMap<PathElement, FieldSet> retained = new TreeMap<>(children);
        retained.values().removeIf(FieldSet::isEmpty);
        children = Collections.unmodifiableSortedMap(retained);
    }

    /**
     * Collects the paths of a depth-first walk. Each path resumes from the prefix that it shares
     * with the previous one; otherwise a long list key would be compared once for every value below
     * it.
     */
    static final class Builder {
        private final Node root = new Node();

        /** The nodes along the previous path, starting with the root. */
        private final List<Node> nodes = new ArrayList<>(List.of(root));

        private List<PathElement> previous = List.of();

        @SuppressWarnings("ReferenceEquality") // Comparing the text is the cost to avoid.
        void add(List<PathElement> path) {
            if (path.isEmpty()) {
                return; // The root is not a field.
            }
            int parents = path.size() - 1;
            int shared = 0;
            while (shared < Math.min(parents, nodes.size() - 1)
                    && path.get(shared) == previous.get(shared)) {
                shared++;
            }
            nodes.subList(shared + 1, nodes.size()).clear();
            for (PathElement element : path.subList(shared, parents)) {
                nodes.add(nodes.getLast().children.computeIfAbsent(element, _ -> new Node()));
            }
            nodes.getLast().members.add(path.getLast());
            previous = path;
        }

        FieldSet build() {
            return root.build();
        }
    }

    private static final class Node {
        private final TreeSet<PathElement> members = new TreeSet<>();
        private final TreeMap<PathElement, Node> children = new TreeMap<>();

        FieldSet build() {
            TreeMap<PathElement, FieldSet> built = new TreeMap<>();
            children.forEach((element, child) -> built.put(element, child.build()));
            return new FieldSet(members, built);
        }
    }

    static FieldSet of(List<List<PathElement>> paths) {
        Builder builder = new Builder();
        paths.forEach(builder::add);
        return builder.build();
    }

    boolean isEmpty() {
        return members.isEmpty() && children.isEmpty();
    }

    boolean contains(PathElement element) {
        return members.contains(element);
    }

    /** Returns the paths under an element, relative to that element. */
    FieldSet child(PathElement element) {
        FieldSet child = children.get(element);
        return child == null ? EMPTY : child;
    }

    FieldSet union(FieldSet other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        TreeSet<PathElement> allMembers = new TreeSet<>(members);
        allMembers.addAll(other.members);
        TreeMap<PathElement, FieldSet> newChildren = new TreeMap<>(children);
        other.children.forEach(
                (element, child) -> newChildren.merge(element, child, FieldSet::union));
        return new FieldSet(allMembers, newChildren);
    }

    FieldSet intersection(FieldSet other) {
        return other.isEmpty() ? EMPTY : filter(other, true);
    }

    /**
     * Returns this set without the paths in {@code other}. Descendants of a removed path remain.
     */
    FieldSet difference(FieldSet other) {
        return other.isEmpty() ? this : filter(other, false);
    }

    /** Returns this set without a path and all paths below it. */
    FieldSet withoutSubtree(List<PathElement> path) {
        TreeSet<PathElement> retained = new TreeSet<>(members);
        TreeMap<PathElement, FieldSet> newChildren = new TreeMap<>(children);
        if (path.size() == 1) {
            retained.remove(path.getFirst());
            newChildren.remove(path.getFirst());
        } else {
            newChildren.computeIfPresent(
                    path.getFirst(),
                    (_, child) -> child.withoutSubtree(path.subList(1, path.size())));
        }
        return new FieldSet(retained, newChildren);
    }

    /** Walks this set only, so that many small managers of a large object stay cheap. */
    private FieldSet filter(FieldSet other, boolean keepShared) {
        TreeSet<PathElement> retained = new TreeSet<>(members);
        retained.removeIf(element -> other.contains(element) != keepShared);
        TreeMap<PathElement, FieldSet> newChildren = new TreeMap<>(children);
        newChildren.replaceAll((element, child) ->
                keepShared
                        ? child.intersection(other.child(element))
                        : child.difference(other.child(element)));
        return new FieldSet(retained, newChildren);
    }

    /** Returns this set plus every ancestor path that is a declared field in the schema. */
    FieldSet withNamedFields(@Nullable Schema schema) {
        ValueShape shape = schema == null ? ValueShape.NONE : ValueShape.of(schema);
        TreeSet<PathElement> named = new TreeSet<>(members);
        TreeMap<PathElement, FieldSet> newChildren = new TreeMap<>();
        children.forEach((element, child) -> {
            if (shape.declares(element)) {
                named.add(element);
            }
            newChildren.put(element, child.withNamedFields(shape.childSchema(element)));
        });
        return new FieldSet(named, newChildren);
    }

    /**
     * Replaces the paths inside an atomic value by the path of that value. Needed after a schema
     * change makes a field atomic.
     */
    FieldSet collapseAtomic(@Nullable Schema schema) {
        ValueShape shape = schema == null ? ValueShape.NONE : ValueShape.of(schema);
        TreeSet<PathElement> collapsed = new TreeSet<>(members);
        TreeMap<PathElement, FieldSet> newChildren = new TreeMap<>();
        children.forEach((element, child) -> {
            Schema childSchema = shape.childSchema(element);
            if (childSchema != null
                    && !(childSchema.resolved() instanceof Schema.Any)
                    && childSchema.isAtomic()) {
                collapsed.add(element);
            } else {
                newChildren.put(element, child.collapseAtomic(childSchema));
            }
        });
        return new FieldSet(collapsed, newChildren);
    }

    /** Returns all paths in sorted order. */
    List<List<PathElement>> paths() {
        List<List<PathElement>> paths = new ArrayList<>();
        collect(List.of(), paths);
        return paths;
    }

    private void collect(List<PathElement> prefix, List<List<PathElement>> paths) {
        TreeSet<PathElement> elements = new TreeSet<>(members);
        elements.addAll(children.keySet());
        for (PathElement element : elements) {
            List<PathElement> path = FieldSetCollector.append(prefix, element);
            if (members.contains(element)) {
                paths.add(path);
            }
            child(element).collect(path, paths);
        }
    }

    /** Encodes this set as {@code fieldsV1}. */
    ObjectNode toJson() {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        TreeSet<PathElement> elements = new TreeSet<>(members);
        elements.addAll(children.keySet());
        for (PathElement element : elements) {
            ObjectNode child = JsonNodeFactory.instance.objectNode();
            if (members.contains(element) && children.containsKey(element)) {
                child.putObject(SELF);
            }
            child.setAll(child(element).toJson());
            node.set(element.encoded(), child);
        }
        return node;
    }

    /** Decodes {@code fieldsV1}, skipping keys that are too short to be path elements. */
    static FieldSet fromJson(JsonNode node) {
        TreeSet<PathElement> members = new TreeSet<>();
        TreeMap<PathElement, FieldSet> children = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            if (entry.getKey().length() < 2) {
                continue;
            }
            PathElement element = new PathElement(entry.getKey());
            if (entry.getValue().isEmpty() || entry.getValue().has(SELF)) {
                members.add(element);
            }
            children.put(element, fromJson(entry.getValue()));
        }
        return new FieldSet(members, children);
    }
}
