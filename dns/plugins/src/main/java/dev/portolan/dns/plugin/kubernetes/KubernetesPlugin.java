package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.dns.kubernetes.ClusterIndex;
import dev.portolan.dns.kubernetes.ClusterZoneResponder;
import dev.portolan.dns.kubernetes.KubernetesQueryMetadata;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneTransferResponder;
import dev.portolan.dns.plugin.strict.StrictServiceResolver;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;

import java.util.List;
import java.util.Optional;

/**
 * The {@code kubernetes} plugin. Answers queries for a cluster's services and pods. Until the
 * initial sync completes, it returns SERVFAIL instead of NXDOMAIN, which clients would cache.
 */
final class KubernetesPlugin implements Plugin {
    private final ServedCluster cluster;
    private final AnswerRules rules;
    private volatile CachedResponder cached;

    /** A responder and the index version that it was built for. */
    private record CachedResponder(ClusterIndex index, ClusterZoneResponder responder) {}

    KubernetesPlugin(ServedCluster cluster, AnswerRules rules) {
        this.cluster = cluster;
        this.rules = rules;
        this.cached = createResponder(cluster.updater().index());
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        Optional<DomainName> zone = cluster.zoneOf(name);
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        boolean isSynced = cluster.updater().isSynced();
        ClusterZoneResponder responder = responder();
        if (request.query().isTransfer()) {
            return transfer(request, zone.get(), responder);
        }
        Reply reply =
                rules == AnswerRules.RFC
                        ? answerStrictly(request, zone.get(), responder)
                        : responder.answer(request.query(), zone.get(), request::lookup);
        if (reply.code() != ResponseCode.NXDOMAIN) {
            return reply;
        }
        if (cluster.settings().fallsThrough(name)) {
            return next.handle(request);
        }
        return isSynced ? reply : responder.notReady(request.query(), zone.get());
    }

    /**
     * Answers for a server block with the {@code strict} directive, which corrects the
     * CoreDNS-compatible response where it departs from the RFCs.
     */
    private Reply answerStrictly(Request request, DomainName zone, ClusterZoneResponder responder) {
        return new StrictServiceResolver(
                        zone,
                        cluster.settings().isClusterSet(zone),
                        query -> responder.answer(query, zone, request::lookup),
                        labels -> responder.isEmptyNonTerminal(labels, zone))
                .answer(request.query());
    }

    /**
     * Answers AXFR or IXFR with the full zone if the {@code transfer} plugin has authorized the
     * client. An IXFR over UDP gets only the SOA record (RFC 1995 §2).
     */
    private Reply transfer(Request request, DomainName zone, ClusterZoneResponder responder) {
        boolean isUdp = request.transport() == DnsTransport.UDP;
        var transfers = new ZoneTransferResponder(name());
        if (zone.isReverse() || !transfers.isAllowed(request, zone)) {
            return transfers.refused();
        }
        if (!cluster.updater().isSynced()) {
            return responder.notReady(request.query(), zone);
        }
        List<ResourceRecord> records = responder.transfer(zone);
        // Marking the transfer as client-specific keeps other plugins from caching it or shuffling
        // its records.
        return Reply.answer(name(), isUdp ? List.of(records.getFirst()) : records, List.of())
                .forThisClientOnly();
    }

    @Override
    public void addMetadata(Request request) {
        var metadata =
                new KubernetesQueryMetadata(
                        cluster, request.query().name(), request.client().getAddress());
        request.metadata().addSource(metadata::value);
    }

    /** Returns true, because resolving an ExternalName service may need an upstream query. */
    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public boolean answersWithoutBlocking(Request request) {
        DomainName name = request.query().name();
        Optional<DomainName> zone = cluster.zoneOf(name);
        return zone.isPresent()
                && !cluster.settings().fallsThrough(name)
                && !cluster.updater().index().isExternalName(name, zone.get());
    }

    /**
     * Returns the responder for the current index. Racing threads may each build one, which is
     * harmless.
     */
    private ClusterZoneResponder responder() {
        ClusterIndex index = cluster.updater().index();
        CachedResponder current = cached;
        if (current.index() != index) {
            current = createResponder(index);
            cached = current;
        }
        return current.responder();
    }

    private CachedResponder createResponder(ClusterIndex index) {
        return new CachedResponder(
                index,
                new ClusterZoneResponder(
                        cluster.settings(), index, cluster.localAddresses(), name()));
    }
}
