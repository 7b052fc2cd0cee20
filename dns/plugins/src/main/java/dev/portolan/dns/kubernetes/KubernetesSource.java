package dev.portolan.dns.kubernetes;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;

/** The port through which the DNS server lists and watches the objects of a Kubernetes cluster. */
@FunctionalInterface
public interface KubernetesSource {
    /** A source that delivers no events and never syncs. */
    KubernetesSource NONE = (request, listener) -> () -> {};

    /**
     * Delivers the requested objects and all later changes to the listener until the result is
     * closed. Returns immediately, and keeps retrying while the API server is unreachable.
     */
    AutoCloseable watch(WatchRequest request, Listener listener);

    /** The cluster to connect to and the kinds to watch. */
    record WatchRequest(ApiServerAccess access, RateLimits limits, List<WatchedKind> kinds) {
        public WatchRequest {
            kinds = kinds.stream().distinct().toList(); // A source waits for each entry once.
        }
    }

    /**
     * Client-side limits on API requests. A value of 0 selects the client's default.
     *
     * @param qps the average number of requests per second
     * @param burst the number of requests allowed before the rate limit applies
     * @param maxInFlight the maximum number of concurrent requests
     */
    record RateLimits(double qps, int burst, int maxInFlight) {
        public static final RateLimits NONE = new RateLimits(0, 0, 0);
    }

    /**
     * A kind of object to watch.
     *
     * @param labelSelector a selector in {@code kubectl -l} syntax, or empty for all objects
     * @param required false if the cluster might not serve the kind
     */
    record WatchedKind(ResourceType type, String labelSelector, boolean required) {}

    /** A receiver of watch events. Called from multiple threads. */
    interface Listener {
        /**
         * Called when an object is added or modified.
         *
         * @param object the object; may lack the {@code kind} field, as list items do
         */
        void onUpsert(ResourceType type, Document object);

        void onDelete(ResourceKey key);

        /** Called once, after the initial lists have been delivered. */
        void onSynced();
    }
}
