package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.Reply;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;

/**
 * A blocking connection to an upstream that carries one query at a time. Discard it after an
 * exception, because a late response could be mistaken for the response to the next query.
 */
interface UpstreamConnection extends Closeable {
    /**
     * Sends a query and waits for the response.
     *
     * @param source the plugin name to record in the response
     * @throws IOException if no valid response arrives in time
     */
    Reply exchange(UpstreamQuery upstreamQuery, Duration timeout, String source) throws IOException;
}
