package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.Reply;

/**
 * A function that answers requests, usually the rest of the plugin chain. Implementations must be
 * thread-safe.
 */
@FunctionalInterface
public interface QueryHandler {
    Reply handle(Request request);
}
