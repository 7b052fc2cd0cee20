package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.dns.kubernetes.ClusterIndex;
import dev.portolan.dns.kubernetes.ClusterNames;
import dev.portolan.dns.kubernetes.NamesSettings;
import dev.portolan.dns.kubernetes.QueryFacts;
import dev.portolan.dns.kubernetes.ServedCluster;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Metadata;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.plugin.strict.StrictNames;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;

import java.util.List;
import java.util.Optional;

/**
 * The {@code kubernetes} plugin. Answers queries for a cluster's services and pods. Until the initial sync completes, it returns SERVFAIL instead of NXDOMAIN, which clients would cache.
 */
final class KubernetesPlugin implements Plugin {
    private final ServedCluster cluster;
    private final Rules rules;
    private volatile Known known;

    /**
 * A responder and the index version that it was built for.
 */
    private record Known(ClusterIndex index, ClusterNames names) {}

    KubernetesPlugin(ServedCluster cluster, Rules rules) {
        this.cluster = cluster;
        this.rules = rules;
        this.known = read(cluster.feed().index());
    }

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        DomainName name = request.query().name();
        Optional<DomainName> zone = cluster.zoneOf(name);
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        boolean isSynced = cluster.feed().isSynced();
        ClusterNames names = names();
        int type = request.query().type();
        if (type == RecordType.AXFR || type == RecordType.IXFR) {
            return transfer(request, zone.get(), names);
        }
        Reply reply =
                rules == Rules.RFC
                        ? strictly(request, zone.get(), names)
                        : names.answer(request.query(), zone.get(), request::ask);
        if (reply.code() != ResponseCode.NXDOMAIN) {
            return reply;
        }
        if (cluster.settings().fallsThrough(name)) {
            return next.handle(request);
        }
        return isSynced ? reply : names.notReady(request.query(), zone.get());
    }

    private Reply strictly(Request request, DomainName zone, ClusterNames names) {
        var asCoreDns =
                new StrictNames.Names() {
                    @Override
                    public Reply answer(Query query) {
                        return names.answer(query, zone, request::ask);
                    }

                    @Override
                    public boolean isAboveOthers(List<String> labels) {
                        return names.isAboveOthers(labels, zone);
                    }
                };
        boolean clusterSet = cluster.settings().isClusterSet(zone);
        return new StrictNames(zone, clusterSet, asCoreDns).answer(request.query());
    }

    /**
 * Answers AXFR or IXFR with the full zone if the {@code transfer} plugin has authorized the client. An IXFR over UDP gets only the SOA record (RFC 1995 §2).
 */
    private Reply transfer(Request request, DomainName zone, ClusterNames names) {
        boolean isUdp = request.transport() == Transport.UDP;
        if (request.metadata().get(Metadata.TRANSFER).isEmpty()
                || !request.query().name().equals(zone)
                || NamesSettings.isReverse(zone)
                || (isUdp && request.query().type() == RecordType.AXFR)) {
            return Reply.failure(ResponseCode.REFUSED, ExtendedError.PROHIBITED, name(), "");
        }
        if (!cluster.feed().isSynced()) {
            return names.notReady(request.query(), zone);
        }
        List<ResourceRecord> all = names.transfer(zone);
        // A client-specific response is neither cached nor shuffled.
        return Reply.answer(name(), isUdp ? List.of(all.getFirst()) : all, List.of())
                .forThisClientOnly();
    }

    @Override
    public void describe(Request request) {
        var facts = new QueryFacts(cluster, request.query().name(), request.client().getAddress());
        request.metadata().ask(facts::value);
    }

    /**
 * Returns true, because resolving an ExternalName service may need an upstream query.
 */
    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public boolean answersAtOnce(Request request) {
        DomainName name = request.query().name();
        return cluster.zoneOf(name).isPresent()
                && !cluster.settings().fallsThrough(name)
                && !cluster.feed().index().hasAliases();
    }

    /**
 * Returns the responder for the current index. Racing threads may each build one, which is harmless.
 */
    private ClusterNames names() {
        ClusterIndex index = cluster.feed().index();
        Known now = known;
        if (now.index() != index) {
            now = read(index);
            known = now;
        }
        return now.names();
    }

    private Known read(ClusterIndex index) {
        return new Known(index, new ClusterNames(cluster.settings(), index, cluster.own(), name()));
    }
}
