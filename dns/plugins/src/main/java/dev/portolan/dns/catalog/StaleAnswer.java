package dev.portolan.dns.catalog;

import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

/**
 * Marks responses as stale while this server cannot reach a Raft quorum, because its catalog of
 * exported services may then be out of date. Such responses get an Extended DNS Error (RFC 8914
 * §4.4, §4.20) and TTLs of at most 30 seconds (RFC 8767 §4).
 */
public final class StaleAnswer {
    private static final int STALE_ANSWER = 3;
    private static final int STALE_NXDOMAIN = 19;
    private static final long MAX_TTL_SECONDS = 30;

    private StaleAnswer() {}

    /** Returns the reply, marked as stale if the catalog is. */
    public static Reply marked(Reply reply, CatalogSource catalog) {
        return catalog.isStale()
                ? marked(
                        reply,
                        catalog.current()
                                .map(current -> current.revision().toString())
                                .orElse("none"))
                : reply;
    }

    /**
     * Returns the reply marked as stale.
     *
     * @param revision the catalog revision, for the error text
     */
    public static Reply marked(Reply reply, String revision) {
        return reply.forThisClientOnly()
                .withTtlAtMost(MAX_TTL_SECONDS)
                .with(
                        EdnsOption.extendedError(
                                reply.code() == ResponseCode.NXDOMAIN
                                        ? STALE_NXDOMAIN
                                        : STALE_ANSWER,
                                "no quorum has confirmed revision " + revision));
    }
}
