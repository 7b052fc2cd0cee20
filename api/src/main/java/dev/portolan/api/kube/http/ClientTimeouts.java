package dev.portolan.api.kube.http;

import java.time.Duration;

/**
 * Timeouts that keep a slow client from holding the server's memory.
 *
 * @param body the time allowed to send a request body
 * @param write the time allowed to read a response, one watch event or one chunk of a list
 * @param list the time allowed to read a whole list, which keeps old versions of its objects in
 *     memory
 */
record ClientTimeouts(Duration body, Duration write, Duration list) {
    static final ClientTimeouts DEFAULT =
            new ClientTimeouts(
                    Duration.ofSeconds(30), Duration.ofSeconds(30), Duration.ofMinutes(5));
}
