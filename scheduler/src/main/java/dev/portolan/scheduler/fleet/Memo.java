package dev.portolan.scheduler.fleet;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A bounded cache of a pure function's results. Thread-safe.
 * @param <K> the argument type, which must have value equality
 */
final class Memo<K, V> {
    private final Function<K, V> function;
    private final int most;
    private final Map<K, V> known = new ConcurrentHashMap<>();

    /**
 * @param most the size at which the whole cache is cleared
 */
    Memo(int most, Function<K, V> function) {
        this.most = most;
        this.function = function;
    }

    V of(K argument) {
        V result = known.get(argument);
        if (result == null) {
            result = function.apply(argument);
            if (known.size() >= most) {
                known.clear();
            }
            known.put(argument, result);
        }
        return result;
    }
}
