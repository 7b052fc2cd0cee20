package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.Reply;

/**
 * A completed request and its reply, passed to plugins for logging and metrics.
 *
 * @param requestBytes the wire size of the query
 * @param replyBytes the wire size of the reply
 * @param durationNanos the time from receiving the query to encoding the reply
 */
public record DnsExchange(
        Request request, Reply reply, int requestBytes, int replyBytes, long durationNanos) {}
