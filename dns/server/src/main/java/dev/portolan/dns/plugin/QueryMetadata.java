package dev.portolan.dns.plugin;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The values that plugins attach to a query, under labels such as {@code geoip/country/code}.
 * Values are computed lazily. Not thread-safe.
 */
public final class QueryMetadata {
    /** The label that the {@code transfer} plugin sets if the client may transfer the zone. */
    public static final String TRANSFER_ALLOWED = "transfer/to";

    private @Nullable Map<String, Supplier<String>> values;
    private List<Function<String, Optional<String>>> sources = List.of();
    private boolean hasSubquery;

    public void put(String label, Supplier<String> value) {
        if (values == null) {
            values = new HashMap<>();
        }
        values.put(label, value);
    }

    /**
     * Records that the response depends on an internal lookup, such as for a CNAME target. Another
     * server block may answer that lookup, so the UDP listener does not cache the response.
     */
    public void markSubquery() {
        hasSubquery = true;
    }

    /** Returns true if the response depends on an internal lookup. */
    public boolean hasSubquery() {
        return hasSubquery;
    }

    /** Adds a fallback source for labels that were not set with {@link #put}. */
    public void addSource(Function<String, Optional<String>> source) {
        sources = sources.isEmpty() ? List.of(source) : sourcesWith(source);
    }

    private List<Function<String, Optional<String>>> sourcesWith(
            Function<String, Optional<String>> source) {
        List<Function<String, Optional<String>>> extended = new ArrayList<>(sources);
        extended.add(source);
        return extended;
    }

    /** Returns a copy for use on another thread. */
    public QueryMetadata copy() {
        var copy = new QueryMetadata();
        if (values != null) {
            copy.values = new HashMap<>(values);
        }
        copy.sources = sources;
        copy.hasSubquery = hasSubquery;
        return copy;
    }

    public Optional<String> get(String label) {
        Supplier<String> value = values == null ? null : values.get(label);
        if (value != null) {
            return Optional.of(value.get());
        }
        for (Function<String, Optional<String>> source : sources) {
            Optional<String> found = source.apply(label);
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }
}
