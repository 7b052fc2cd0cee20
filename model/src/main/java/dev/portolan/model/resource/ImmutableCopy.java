package dev.portolan.model.resource;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;

import java.util.Map;
import java.util.Set;

/**
 * Immutable copies of collections whose keys a tenant or a member chooses. {@link Map#copyOf}
 * probes linearly, so equal or neighbouring hash codes make it quadratic: 40,000 three-letter keys
 * take seconds. Guava's collections fall back to trees, if the keys are {@link Comparable}. Copying
 * a copy is free.
 */
public final class ImmutableCopy {
    /** Up to this size the JDK's collections are harmless, and smaller. */
    private static final int MAX_JDK_COPY_SIZE = 32;

    private ImmutableCopy() {}

    /** Copies a map without null keys or values. The order is unspecified. */
    public static <K, V> Map<K, V> of(Map<K, V> map) {
        return map.size() <= MAX_JDK_COPY_SIZE ? Map.copyOf(map) : ImmutableMap.copyOf(map);
    }

    /** Copies a set without null. The order is unspecified. */
    public static <E> Set<E> of(Set<E> set) {
        return set.size() <= MAX_JDK_COPY_SIZE ? Set.copyOf(set) : ImmutableSet.copyOf(set);
    }
}
