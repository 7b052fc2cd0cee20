package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Metadata;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The router that selects a query's server block by the longest matching zone. A DS query for a zone apex goes to the parent zone, if it is served (RFC 4035 §3.1.4.1). Among blocks for the same zone, the first with a matching view wins. Immutable.
 */
final class ZoneRouter {
    private static final int STANDARD = 0;
    private static final int NOTIFY = 4;

    private final String server;
    private final Map<DomainName, List<Served>> blocks;
    private final boolean servesChaos;
    private final boolean hasViews;
    private final List<Plugin> dropObservers;

    /**
 * A server block for a zone.
 * @param view the request filter; empty to accept all requests
 */
    record Served(Block block, Optional<Predicate<Request>> view) {}

    /**
 * Creates a router.
 * @param server the listener label
 */
    ZoneRouter(String server, Map<DomainName, List<Served>> blocks) {
        this.server = server;
        this.blocks =
                blocks.entrySet().stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        Map.Entry::getKey, entry -> List.copyOf(entry.getValue())));
        this.servesChaos =
                blocks.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(served -> served.block().servesChaos());
        this.hasViews =
                blocks.values().stream()
                        .flatMap(List::stream)
                        .anyMatch(served -> served.view().isPresent());
        this.dropObservers =
                oneOfEachName(
                        blocks.values().stream()
                                .flatMap(List::stream)
                                .flatMap(served -> served.block().observers().stream()));
    }

    private static List<Plugin> oneOfEachName(Stream<Plugin> plugins) {
        Map<String, Plugin> byName = new LinkedHashMap<>();
        plugins.forEach(plugin -> byName.putIfAbsent(plugin.name(), plugin));
        return List.copyOf(byName.values());
    }

    /**
 * Reports a query without a route to the observing plugins.
 */
    void observeDropped(
            Query query,
            Request.Arrival arrival,
            Reply reply,
            int requestBytes,
            int replyBytes,
            long nanos) {
        if (!dropObservers.isEmpty()) {
            var request =
                    new Request(query, arrival, DomainName.ROOT, new Metadata(), 0, this::answer);
            var exchange = new Exchange(request, reply, requestBytes, replyBytes, nanos);
            dropObservers.forEach(observer -> observer.observeDropped(exchange));
        }
    }

    /**
 * Returns the listener label, such as {@code dns://:53}.
 */
    String server() {
        return server;
    }

    /**
 * Returns true if any block has a view, so that routing can depend on more than the query.
 */
    boolean hasViews() {
        return hasViews;
    }

    /**
 * The selected plugin chain and the request to pass to it.
 */
    record Route(Block block, Request request) {}

    /**
 * Returns an error reply if the EDNS version, class or opcode is unsupported, and otherwise empty.
 */
    Optional<Reply> refusal(Query query) {
        if (query.edns().isPresent() && query.edns().get().version() != 0) {
            return Optional.of(Reply.failure(ResponseCode.BADVERS, "", ""));
        }
        if (query.recordClass() != RecordType.CLASS_IN
                && !(servesChaos && query.recordClass() == RecordType.CLASS_CHAOS)) {
            return Optional.of(Reply.failure(ResponseCode.REFUSED, "", ""));
        }
        if (query.opcode() != STANDARD && query.opcode() != NOTIFY) {
            return Optional.of(Reply.failure(ResponseCode.NOTIMP, "", ""));
        }
        return Optional.empty();
    }

    Optional<Route> route(Query query, Request.Arrival arrival) {
        return route(query, arrival, 0);
    }

    private Optional<Route> route(Query query, Request.Arrival arrival, int depth) {
        DomainName zone = query.name();
        Optional<Route> parent = Optional.empty();
        while (true) {
            List<Served> served = blocks.get(zone);
            if (served != null) {
                Optional<Route> route = wanting(served, query, arrival, zone, depth);
                if (route.isPresent()) {
                    boolean hasParent =
                            query.type() == RecordType.DS
                                    && !zone.isRoot()
                                    && zone.equals(query.name());
                    if (!hasParent) {
                        return route;
                    }
                    parent = route;
                }
            }
            if (zone.isRoot()) {
                return parent;
            }
            zone = zone.parent();
        }
    }

    /**
 * Returns a route to the first block whose view matches. Each block starts with fresh metadata.
 */
    private Optional<Route> wanting(
            List<Served> served, Query query, Request.Arrival arrival, DomainName zone, int depth) {
        for (Served one : served) {
            var request = new Request(query, arrival, zone, new Metadata(), depth, this::answer);
            one.block().describe(request);
            if (one.view().isEmpty() || one.view().get().test(request)) {
                return Optional.of(new Route(one.block(), one.block().admit(request)));
            }
        }
        return Optional.empty();
    }

    /**
 * Answers a plugin's internal lookup, such as for a CNAME target.
 */
    private Reply answer(Query query, Request.Arrival arrival, int depth) {
        return route(query, arrival, depth)
                .map(route -> route.block().serve(route.request()))
                .orElseGet(() -> Reply.failure(ResponseCode.REFUSED, "", ""));
    }
}
