package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ListenerOptions;

import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * The sockets and I/O threads that serve one listen address. Callers must not use it from several
 * threads at once.
 */
interface DnsListener extends AutoCloseable {
    /** Returns the bound address, with port 0 resolved. */
    InetSocketAddress address();

    /** Starts to answer queries. */
    void start();

    /**
     * Checks new options and acquires the resources for them. This is the step of a reload that may
     * fail.
     *
     * @throws IOException if the open listener cannot use the options
     */
    void prepareOptions(ListenerOptions options) throws IOException;

    /** Applies prepared options. Existing connections may keep the old ones. */
    void applyOptions(ListenerOptions options);

    /**
     * Stops accepting queries, waits a bounded time for those in flight, and closes the sockets.
     */
    @Override
    void close() throws IOException;
}
