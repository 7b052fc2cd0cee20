package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;

import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * The hook through which {@code forward} reports upstream exchanges to {@code dnstap}.
 * Implementations must be fast and thread-safe.
 */
public interface UpstreamObserver {
    /**
     * Called after each attempt to query an upstream.
     *
     * @param request the client request that was forwarded
     * @param reply the upstream's response, or empty if the attempt failed
     */
    void onUpstreamExchange(
            Request request, Peer upstream, Optional<Reply> reply, long durationNanos);

    /** The address and transport of an upstream. */
    record Peer(InetSocketAddress address, boolean overTcp) {}
}
