package dev.portolan.dns.server;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.Opcode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The router that selects a query's server block by the longest matching zone. A DS query for a
 * zone apex goes to the parent zone, if it is served (RFC 4035 §3.1.4.1). Among blocks for the same
 * zone, the first with a matching view wins. Immutable.
 */
final class ZoneRouter {

    private final String server;
    private final Map<DomainName, List<Candidate>> blocks;
    private final boolean servesChaos;
    private final boolean hasViews;
    private final List<Plugin> dropObservers;

    /**
     * A server block for a zone.
     *
     * @param view the request filter; empty to accept all requests
     */
    record Candidate(PluginChain chain, Optional<Predicate<Request>> view) {}

    /**
     * Creates a router.
     *
     * @param server the listener label
     */
    ZoneRouter(String server, Map<DomainName, List<Candidate>> blocks) {
        this.server = server;
        this.blocks =
                blocks.entrySet().stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        Map.Entry::getKey, entry -> List.copyOf(entry.getValue())));
        this.servesChaos =
                blocks.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(candidate -> candidate.chain().servesChaos());
        this.hasViews =
                blocks.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(candidate -> candidate.view().isPresent());
        this.dropObservers =
                distinctByName(
                        blocks.values().stream()
                                .flatMap(List::stream)
                                .flatMap(candidate -> candidate.chain().observers().stream()));
    }

    private static List<Plugin> distinctByName(Stream<Plugin> plugins) {
        Map<String, Plugin> byName = new LinkedHashMap<>();
        plugins.forEach(plugin -> byName.putIfAbsent(plugin.name(), plugin));
        return List.copyOf(byName.values());
    }

    /** Reports a query without a route to the observing plugins. */
    void observeDropped(
            Query query,
            Request.ConnectionInfo connectionInfo,
            Reply reply,
            int requestBytes,
            int replyBytes,
            long durationNanos) {
        if (!dropObservers.isEmpty()) {
            var request =
                    new Request(
                            query,
                            connectionInfo,
                            DomainName.ROOT,
                            new QueryMetadata(),
                            0,
                            this::resolveInternally);
            var exchange = new DnsExchange(request, reply, requestBytes, replyBytes, durationNanos);
            dropObservers.forEach(observer -> observer.observeDropped(exchange));
        }
    }

    /** Returns the listener label, such as {@code dns://:53}. */
    String server() {
        return server;
    }

    /** Returns true if any block has a view, so that routing can depend on more than the query. */
    boolean hasViews() {
        return hasViews;
    }

    /** The selected plugin chain and the request to pass to it. */
    record Route(PluginChain chain, Request request) {}

    /**
     * Returns an error reply if the EDNS version, class or opcode is unsupported, and otherwise
     * empty.
     */
    Optional<Reply> refusal(Query query) {
        if (query.edns().isPresent() && query.edns().get().version() != 0) {
            return Optional.of(Reply.failure(ResponseCode.BADVERS, "", ""));
        }
        if (query.recordClass() != RecordType.CLASS_IN
                && !(servesChaos && query.recordClass() == RecordType.CLASS_CHAOS)) {
            return Optional.of(Reply.failure(ResponseCode.REFUSED, "", ""));
        }
        if (query.opcode() != Opcode.QUERY && query.opcode() != Opcode.NOTIFY) {
            return Optional.of(Reply.failure(ResponseCode.NOTIMP, "", ""));
        }
        return Optional.empty();
    }

    Optional<Route> route(Query query, Request.ConnectionInfo connectionInfo) {
        return route(query, connectionInfo, 0);
    }

    private Optional<Route> route(Query query, Request.ConnectionInfo connectionInfo, int depth) {
        DomainName zone = query.name();
        Optional<Route> childRoute = Optional.empty();
        while (true) {
            List<Candidate> candidates = blocks.get(zone);
            if (candidates != null) {
                Optional<Route> route = firstMatch(candidates, query, connectionInfo, zone, depth);
                if (route.isPresent()) {
                    boolean prefersParent =
                            query.type() == RecordType.DS
                                    && !zone.isRoot()
                                    && zone.equals(query.name());
                    if (!prefersParent) {
                        return route;
                    }
                    childRoute = route;
                }
            }
            if (zone.isRoot()) {
                return childRoute;
            }
            zone = zone.parent();
        }
    }

    /**
     * Returns a route to the first block whose view matches. Each block starts with fresh metadata.
     */
    private Optional<Route> firstMatch(
            List<Candidate> candidates,
            Query query,
            Request.ConnectionInfo connectionInfo,
            DomainName zone,
            int depth) {
        for (Candidate candidate : candidates) {
            var request =
                    new Request(
                            query,
                            connectionInfo,
                            zone,
                            new QueryMetadata(),
                            depth,
                            this::resolveInternally);
            candidate.chain().addMetadata(request);
            if (candidate.view().isEmpty() || candidate.view().get().test(request)) {
                return Optional.of(
                        new Route(candidate.chain(), candidate.chain().capUdpPayload(request)));
            }
        }
        return Optional.empty();
    }

    /** Answers a plugin's internal lookup, such as for a CNAME target. */
    private Reply resolveInternally(Query query, Request.ConnectionInfo connectionInfo, int depth) {
        return route(query, connectionInfo, depth)
                .map(route -> route.chain().serve(route.request()))
                .orElseGet(() -> Reply.failure(ResponseCode.REFUSED, "", ""));
    }
}
