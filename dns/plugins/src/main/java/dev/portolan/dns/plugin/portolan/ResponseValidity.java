package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.wire.Reply;

import java.net.InetAddress;

/**
 * The conditions for reusing a cached cluster set response: the client is at the same location, and
 * the catalog data behind the response is unchanged.
 *
 * @param cache the record cache at the time, compared by identity; it is replaced after a relist or
 *     a change in member cluster state
 * @param partition the catalog's hash partition that contains the service, or {@link
 *     #ALL_PARTITIONS}
 * @param revision the catalog revision from which the response was built
 * @param isStale whether the response is marked as stale
 */
record ResponseValidity(
        PortolanPlugin plugin,
        ServiceRecordCache cache,
        int partition,
        long revision,
        boolean isStale,
        ClientLocation client)
        implements Reply.ClientScope {
    /** Marks a response that any change to the catalog invalidates. */
    static final int ALL_PARTITIONS = -1;

    @Override
    public boolean includes(InetAddress address) {
        return plugin.isStillValid(this, address);
    }
}
