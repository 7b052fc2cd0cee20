package dev.portolan.scheduler.fleet;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A bounded cache of a pure function's results. Thread-safe.
 *
 * @param <K> the argument type, which must have value equality
 */
final class BoundedMemoizer<K, V> {
    private final Function<K, V> function;
    private final int maxEntries;
    private final Map<K, V> cache = new ConcurrentHashMap<>();

    /**
     * @param maxEntries the size at which the whole cache is cleared
     */
    BoundedMemoizer(int maxEntries, Function<K, V> function) {
        this.maxEntries = maxEntries;
        this.function = function;
    }

    V get(K argument) {
        V result = cache.get(argument);
        if (result == null) {
            result = function.apply(argument);
            if (cache.size() >= maxEntries) {
                cache.clear();
            }
            cache.put(argument, result);
        }
        return result;
    }
}
