package dev.portolan.control.state;

/**
 * The bounds on the watch history and on request deduplication. They are replicated state, set by {@link Command.Configure}, so all replicas evict identically regardless of their local settings.
 * @param historyChanges the maximum number of changes retained for watches and reads at past revisions
 * @param historyBytes their approximate maximum size; the newest change is always retained
 * @param requestsPerClient the number of recent requests that are deduplicated per session
 * @param clients the maximum number of sessions; the least recently used is evicted
 */
public record Limits(int historyChanges, long historyBytes, int requestsPerClient, int clients) {
    /**
 * The limits of a new control cluster.
 */
    public static final Limits INITIAL = new Limits(10_000, 256L << 20, 1024, 32);

    public Limits {
        if (historyChanges < 1 || historyBytes < 1 || requestsPerClient < 1 || clients < 1) {
            throw new IllegalArgumentException(
                    "each limit must be at least 1, but got " + historyChanges + " changes, " + historyBytes + " bytes, " + requestsPerClient + " requests, " + clients + " clients");
        }
    }

    public Limits withHistoryChanges(int changes) {
        return new Limits(changes, historyBytes, requestsPerClient, clients);
    }

    public Limits withHistoryBytes(long bytes) {
        return new Limits(historyChanges, bytes, requestsPerClient, clients);
    }

    public Limits withRequests(int perClient, int knownClients) {
        return new Limits(historyChanges, historyBytes, perClient, knownClients);
    }
}
