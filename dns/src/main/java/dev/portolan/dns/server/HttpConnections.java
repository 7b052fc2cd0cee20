package dev.portolan.dns.server;

import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The open connections of an HTTP listener. Enforces the connection limit and the read and idle timeouts. Thread-safe.
 */
final class HttpConnections {
    /**
 * The maximum time between requests. Other traffic on the connection does not reset it.
 */
    static final Duration IDLE = Duration.ofMinutes(2);

    private final Map<HttpConnection, Client> open = new ConcurrentHashMap<>();

    /**
 * The request timing of one connection.
 */
    private static final class Client {
        private long since = System.nanoTime();
        private int unfinished;
        private boolean hasAsked;

        synchronized void begins() {
            if (unfinished++ == 0) {
                since = System.nanoTime();
            }
        }

        /**
 * Records that a request was fully received or aborted.
 */
        synchronized void ends() {
            unfinished--;
            hasAsked = true;
            since = System.nanoTime();
        }

        synchronized boolean isTooSlow(Duration read) {
            Duration allowed = hasAsked && unfinished == 0 ? IDLE : read;
            return System.nanoTime() - since > allowed.toNanos();
        }

        /**
 * Returns the time spent waiting for the first request, or -1 if it has arrived.
 */
        synchronized long silence(long now) {
            return hasAsked ? -1 : now - since;
        }
    }

    /**
 * Registers a connection. At the limit, evicts the oldest connection that has not completed a request.
 * @param most the limit; 0 for none
 * @return false if the caller must close the new connection
 */
    boolean opened(HttpConnection connection, int most) {
        boolean hasRoom = most == 0 || open.size() < most || makeRoom();
        if (hasRoom) {
            open.put(connection, new Client());
        }
        return hasRoom;
    }

    void closed(HttpConnection connection) {
        open.remove(connection);
    }

    /**
 * Times a request until it is fully received. Call this before reading the body.
 */
    void asks(HttpServerRequest request) {
        Client client = open.get(request.connection());
        if (client != null) {
            client.begins();
            request.end().onComplete(end -> client.ends());
        }
    }

    /**
 * Closes the connections that exceeded the read or idle timeout.
 * @param read the time allowed after connecting, or after the start of a request
 */
    void closeSlow(Duration read) {
        open.forEach((connection, client) -> {
            if (client.isTooSlow(read)) {
                connection.close();
            }
        });
    }

    private boolean makeRoom() {
        HttpConnection slowest = null;
        long longest = 0;
        long now = System.nanoTime();
        for (Map.Entry<HttpConnection, Client> entry : open.entrySet()) {
            long silence = entry.getValue().silence(now);
            if (silence > longest) {
                longest = silence;
                slowest = entry.getKey();
            }
        }
        if (slowest == null) {
            return false;
        }
        open.remove(slowest);
        slowest.close();
        return true;
    }
}
