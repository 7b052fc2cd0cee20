package dev.portolan.replication.generation;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The part of a group's volumes that a pass visits. A <em>replaced</em> path is scanned with
 * everything below it, and what the previous pass found there no longer counts. In any other
 * directory, only the <em>touched</em> names are visited. Not thread-safe.
 */
final class ChangedPaths {
    private final Map<EntryPath, SortedSet<String>> touchedNames = new HashMap<>();
    private final Set<EntryPath> replaced = new HashSet<>();
    private long heapBytes;

    /** Returns the whole volumes of some claims. */
    static ChangedPaths all(Set<String> claims) {
        var all = new ChangedPaths();
        claims.forEach(claim -> all.replace(EntryPath.root(claim)));
        return all;
    }

    /** Adds a path, and the directories above it. */
    void touch(EntryPath path) {
        EntryPath child = path;
        while (child.depth() > 0
                && touchedNames
                        .computeIfAbsent(child.parent(), _ -> new TreeSet<>())
                        .add(child.name())) {
            heapBytes += child.heapBytes();
            child = child.parent();
        }
    }

    void replace(EntryPath path) {
        touch(path);
        replaced.add(path);
    }

    boolean isReplaced(EntryPath path) {
        return replaced.contains(path);
    }

    /** Returns the touched names of a directory in ascending order. */
    List<String> namesIn(EntryPath directory) {
        return List.copyOf(touchedNames.getOrDefault(directory, Collections.emptySortedSet()));
    }

    long heapBytes() {
        return heapBytes;
    }
}
