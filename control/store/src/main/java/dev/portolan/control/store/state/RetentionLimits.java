package dev.portolan.control.store.state;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The bounds on the watch history and on request deduplication. They are replicated state, set by
 * {@link StoreCommand.Configure}, so all replicas evict identically regardless of their local
 * settings.
 *
 * @param historyChanges the maximum number of changes retained for watches and reads at past
 *     revisions
 * @param historyBytes their approximate maximum size; the newest change is always retained
 * @param requestsPerClient the number of recent requests that are deduplicated per session
 * @param clients the maximum number of sessions; the least recently used is evicted
 */
@RecordBuilder
public record RetentionLimits(
        int historyChanges, long historyBytes, int requestsPerClient, int clients)
        implements RetentionLimitsBuilder.With {
    /** The limits of a new control cluster. */
    public static final RetentionLimits INITIAL = new RetentionLimits(10_000, 256L << 20, 1024, 32);

    public RetentionLimits {
        if (historyChanges < 1 || historyBytes < 1 || requestsPerClient < 1 || clients < 1) {
            throw new IllegalArgumentException(
                    "each limit must be at least 1, but got "
                            + historyChanges
                            + " changes, "
                            + historyBytes
                            + " bytes, "
                            + requestsPerClient
                            + " requests, "
                            + clients
                            + " clients");
        }
    }

    public RetentionLimits withRequests(int perClient, int maxClients) {
        return new RetentionLimits(historyChanges, historyBytes, perClient, maxClients);
    }
}
