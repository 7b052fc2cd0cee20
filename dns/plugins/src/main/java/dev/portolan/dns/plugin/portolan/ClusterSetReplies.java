package dev.portolan.dns.plugin.portolan;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.util.List;

/**
 * Builds the positive, negative and SERVFAIL responses of a cluster set zone such as {@code
 * clusterset.local}. Answers depend on the client's location, so they are marked as
 * client-specific, which keeps other plugins from caching or reordering them.
 *
 * @param revision the revision of the catalog of exported services, used as the SOA serial
 */
record ClusterSetReplies(String pluginName, int ttlSeconds, Revision revision) {
    private static final long MAX_SOA_TTL_SECONDS = 300;

    Reply notReady(Query query, DomainName zone) {
        return Reply.failure(
                        ResponseCode.SERVFAIL,
                        ExtendedError.NOT_READY,
                        pluginName,
                        "the service catalog is not loaded yet")
                .withSections(List.of(), List.of(soa(query, zone)), List.of());
    }

    /**
     * Returns the SERVFAIL for a server that has been without a Raft quorum for longer than the
     * {@code stale} option allows.
     */
    Reply tooStale(Query query, DomainName zone, Duration staleness) {
        return Reply.failure(
                        ResponseCode.SERVFAIL,
                        ExtendedError.NOT_READY,
                        pluginName,
                        "no quorum for " + staleness.toSeconds() + " s")
                .withSections(List.of(), List.of(soa(query, zone)), List.of());
    }

    Reply answer(List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return Reply.answer(pluginName, answers, additional).forThisClientOnly();
    }

    Reply noData(Query query, DomainName zone) {
        return Reply.negative(pluginName, ResponseCode.NOERROR, soa(query, zone))
                .forThisClientOnly();
    }

    Reply nxDomain(Query query, DomainName zone) {
        return Reply.negative(pluginName, ResponseCode.NXDOMAIN, soa(query, zone))
                .forThisClientOnly();
    }

    /**
     * Returns the zone's SOA record. The serial is the catalog revision, so it is the same on every
     * node and never decreases.
     */
    ResourceRecord soa(Query query, DomainName zone) {
        DomainName owner = query.name().suffixLike(zone);
        long recordTtl = Math.min(ttlSeconds, MAX_SOA_TTL_SECONDS);
        long negativeTtl = ttlSeconds;
        return ResourceRecord.soa(
                owner,
                recordTtl,
                nameServer(query, zone),
                DomainName.below(owner, "hostmaster"),
                revision.value(),
                negativeTtl);
    }

    static DomainName nameServer(Query query, DomainName zone) {
        return DomainName.below(query.name().suffixLike(zone), "ns", "dns");
    }
}
