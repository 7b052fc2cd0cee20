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
 * An immutable set of field paths, stored as a trie. It is the in-memory form of {@code fieldsV1}, like {@code fieldpath.Set} in structured-merge-diff.
 * @param members the elements that end a path at this node
 * @param children the non-empty sets of paths that continue through each element
 */
record FieldSet(SortedSet<PathElement> members, SortedMap<PathElement, FieldSet> children) {
    static final FieldSet EMPTY = new FieldSet(new TreeSet<>(), new TreeMap<>());
    private static final String SELF = ".";

    FieldSet {
        members = Collections.unmodifiableSortedSet(new TreeSet<>(members));
        TreeMap<PathElement, FieldSet> kept = new TreeMap<>(children);
        kept.values().removeIf(FieldSet::isEmpty);
        children = Collections.unmodifiableSortedMap(kept);
    }

    static final class Builder {
        private final TreeSet<PathElement> members = new TreeSet<>();
        private final TreeMap<PathElement, Builder> children = new TreeMap<>();

        void add(List<PathElement> path) {
            Builder node = this;
            for (PathElement step : path.subList(0, path.size() - 1)) {
                node = node.children.computeIfAbsent(step, s -> new Builder());
            }
            node.members.add(path.getLast());
        }

        FieldSet build() {
            TreeMap<PathElement, FieldSet> built = new TreeMap<>();
            children.forEach((step, child) -> built.put(step, child.build()));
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

    boolean has(PathElement step) {
        return members.contains(step);
    }

    /**
 * Returns the paths under an element, relative to that element.
 */
    FieldSet below(PathElement step) {
        FieldSet child = children.get(step);
        return child == null ? EMPTY : child;
    }

    FieldSet union(FieldSet other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        TreeSet<PathElement> all = new TreeSet<>(members);
        all.addAll(other.members);
        TreeMap<PathElement, FieldSet> below = new TreeMap<>(children);
        other.children.forEach((step, child) -> below.merge(step, child, FieldSet::union));
        return new FieldSet(all, below);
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

    /** Walks this set only, so that many small managers of a large object stay cheap. */
    private FieldSet filter(FieldSet other, boolean keepShared) {
        TreeSet<PathElement> kept = new TreeSet<>(members);
        kept.removeIf(step -> other.has(step) != keepShared);
        TreeMap<PathElement, FieldSet> below = new TreeMap<>(children);
        below.replaceAll((step, child) ->
                keepShared
                        ? child.intersection(other.below(step))
                        : child.difference(other.below(step)));
        return new FieldSet(kept, below);
    }

    /**
 * Returns this set plus every ancestor path that is a declared field in the schema.
 */
    FieldSet withNamedFields(@Nullable Schema schema) {
        Shape shape = schema == null ? Shape.NOTHING : Shape.of(schema);
        TreeSet<PathElement> named = new TreeSet<>(members);
        TreeMap<PathElement, FieldSet> below = new TreeMap<>();
        children.forEach((step, child) -> {
            if (shape.declares(step)) {
                named.add(step);
            }
            below.put(step, child.withNamedFields(shape.below(step)));
        });
        return new FieldSet(named, below);
    }

    /**
 * Replaces the paths inside an atomic value by the path of that value. Needed after a schema change makes a field atomic.
 */
    FieldSet collapsed(@Nullable Schema schema) {
        Shape shape = schema == null ? Shape.NOTHING : Shape.of(schema);
        TreeSet<PathElement> collapsed = new TreeSet<>(members);
        TreeMap<PathElement, FieldSet> below = new TreeMap<>();
        children.forEach((step, child) -> {
            Schema next = shape.below(step);
            if (next != null && !(next.resolved() instanceof Schema.Any) && next.isAtomic()) {
                collapsed.add(step);
            } else {
                below.put(step, child.collapsed(next));
            }
        });
        return new FieldSet(collapsed, below);
    }

    /**
 * Returns all paths in sorted order.
 */
    List<List<PathElement>> paths() {
        List<List<PathElement>> paths = new ArrayList<>();
        collect(List.of(), paths);
        return paths;
    }

    private void collect(List<PathElement> prefix, List<List<PathElement>> paths) {
        TreeSet<PathElement> steps = new TreeSet<>(members);
        steps.addAll(children.keySet());
        for (PathElement step : steps) {
            List<PathElement> path = new ArrayList<>(prefix);
            path.add(step);
            if (members.contains(step)) {
                paths.add(path);
            }
            below(step).collect(path, paths);
        }
    }

    /**
 * Encodes this set as {@code fieldsV1}.
 */
    ObjectNode toJson() {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        TreeSet<PathElement> steps = new TreeSet<>(members);
        steps.addAll(children.keySet());
        for (PathElement step : steps) {
            ObjectNode child = JsonNodeFactory.instance.objectNode();
            if (members.contains(step) && children.containsKey(step)) {
                child.putObject(SELF);
            }
            child.setAll(below(step).toJson());
            node.set(step.encoded(), child);
        }
        return node;
    }

    /**
 * Decodes {@code fieldsV1}, skipping keys that are too short to be path elements.
 */
    static FieldSet fromJson(JsonNode node) {
        TreeSet<PathElement> members = new TreeSet<>();
        TreeMap<PathElement, FieldSet> children = new TreeMap<>();
        for (Map.Entry<String, JsonNode> entry : node.properties()) {
            if (entry.getKey().length() < 2) {
                continue;
            }
            PathElement step = new PathElement(entry.getKey());
            if (entry.getValue().isEmpty() || entry.getValue().has(SELF)) {
                members.add(step);
            }
            children.put(step, fromJson(entry.getValue()));
        }
        return new FieldSet(members, children);
    }
}
