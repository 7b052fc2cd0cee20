package dev.portolan.dns.server;

import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The open connections of an HTTP listener. Enforces the connection limit and the read and idle
 * timeouts. Thread-safe.
 */
final class HttpConnectionTracker {
    /** The maximum time between requests. Other traffic on the connection does not reset it. */
    static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

    private final Map<HttpConnection, ConnectionState> open = new ConcurrentHashMap<>();

    /** The request timing of one connection. */
    private static final class ConnectionState {
        private long sinceNanos = System.nanoTime();
        private int incompleteRequests;
        private boolean hasSentRequest;

        synchronized void onRequestStart() {
            if (incompleteRequests++ == 0) {
                sinceNanos = System.nanoTime();
            }
        }

        /** Records that a request was fully received or aborted. */
        synchronized void onRequestEnd() {
            incompleteRequests--;
            hasSentRequest = true;
            sinceNanos = System.nanoTime();
        }

        synchronized boolean isTimedOut(Duration readTimeout) {
            Duration timeout =
                    hasSentRequest && incompleteRequests == 0 ? IDLE_TIMEOUT : readTimeout;
            return System.nanoTime() - sinceNanos > timeout.toNanos();
        }

        /** Returns the time spent waiting for the first request, or -1 if it has arrived. */
        synchronized long unusedNanos(long now) {
            return hasSentRequest ? -1 : now - sinceNanos;
        }
    }

    /**
     * Registers a connection. At the limit, evicts the oldest connection that has not completed a
     * request, or else one of an address that has more than its share.
     *
     * @param maxConnections the limit; 0 for none
     * @return false if the caller must close the new connection
     */
    boolean tryAdd(HttpConnection connection, int maxConnections) {
        boolean accepted =
                maxConnections == 0
                        || open.size() < maxConnections
                        || evictUnused()
                        || evictFromBusierAddress(addressOf(connection));
        if (accepted) {
            open.put(connection, new ConnectionState());
        }
        return accepted;
    }

    void remove(HttpConnection connection) {
        open.remove(connection);
    }

    /** Times a request until it is fully received. Call this before reading the body. */
    void trackRequest(HttpServerRequest request) {
        ConnectionState state = open.get(request.connection());
        if (state != null) {
            state.onRequestStart();
            request.end().onComplete(end -> state.onRequestEnd());
        }
    }

    /**
     * Closes the connections that exceeded the read or idle timeout.
     *
     * @param readTimeout the time allowed after connecting, or after the start of a request
     */
    void closeTimedOut(Duration readTimeout) {
        open.forEach((connection, state) -> {
            if (state.isTimedOut(readTimeout)) {
                connection.close();
            }
        });
    }

    private boolean evictUnused() {
        HttpConnection oldest = null;
        long longestNanos = 0;
        long now = System.nanoTime();
        for (Map.Entry<HttpConnection, ConnectionState> entry : open.entrySet()) {
            long unusedNanos = entry.getValue().unusedNanos(now);
            if (unusedNanos > longestNanos) {
                longestNanos = unusedNanos;
                oldest = entry.getKey();
            }
        }
        if (oldest == null) {
            return false;
        }
        open.remove(oldest);
        oldest.close();
        return true;
    }

    private boolean evictFromBusierAddress(String newcomer) {
        Map<String, List<HttpConnection>> byAddress =
                open.keySet().stream()
                        .collect(Collectors.groupingBy(HttpConnectionTracker::addressOf));
        List<HttpConnection> busiest =
                byAddress.values().stream()
                        .max(Comparator.comparingInt(List::size))
                        .orElse(List.of());
        if (busiest.size() <= byAddress.getOrDefault(newcomer, List.of()).size() + 1) {
            return false;
        }
        open.remove(busiest.getFirst());
        busiest.getFirst().close();
        return true;
    }

    private static String addressOf(HttpConnection connection) {
        SocketAddress address = connection.remoteAddress();
        return address == null ? "" : address.hostAddress();
    }
}
