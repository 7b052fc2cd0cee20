package dev.portolan.dns.kubernetes;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The endpoints of a service by DNS label. The first query for an endpoint builds it, so that
 * services without such queries cost no memory. It lasts until a slice of the service changes.
 * Thread-safe.
 */
final class EndpointsByLabel {
    /** Weak keys are compared by identity, and a change replaces the bucket. */
    private static final LoadingCache<IndexBucket, Map<String, List<EndpointSlice>>> BUILT =
            CacheBuilder.newBuilder()
                    .weakKeys()
                    .softValues()
                    .build(CacheLoader.from(EndpointsByLabel::build));

    private EndpointsByLabel() {}

    /** Returns a slice of one for each endpoint that has the label, with or without pod names. */
    static List<EndpointSlice> find(IndexBucket slices, String label) {
        return BUILT.getUnchecked(slices).getOrDefault(label.toLowerCase(Locale.ROOT), List.of());
    }

    private static Map<String, List<EndpointSlice>> build(IndexBucket slices) {
        Map<String, List<EndpointSlice>> byLabel = new HashMap<>();
        for (EndpointSlice slice : slices.objects(EndpointSlice.class)) {
            for (IndexedObject.Endpoint endpoint : slice.endpoints()) {
                var single =
                        new EndpointSlice(
                                slice.key(),
                                slice.service(),
                                slice.serviceImport(),
                                slice.cluster(),
                                List.of(endpoint),
                                slice.ports());
                Stream.of(endpoint.label(false), endpoint.label(true))
                        .map(label -> label.toLowerCase(Locale.ROOT))
                        .distinct()
                        .forEach(label ->
                                byLabel.computeIfAbsent(label, _ -> new ArrayList<>(1))
                                        .add(single));
            }
        }
        return byLabel;
    }
}
