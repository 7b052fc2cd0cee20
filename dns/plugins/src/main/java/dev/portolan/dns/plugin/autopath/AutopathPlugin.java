package dev.portolan.dns.plugin.autopath;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The {@code autopath} plugin. If a query name ends in the client's first search domain and does
 * not resolve, the plugin tries the remaining domains. It returns the first result behind a CNAME
 * from the original name.
 */
final class AutopathPlugin implements Plugin {
    private static final int MAX_NAME_BYTES = 255;

    private final List<DomainName> zones;
    private final SearchPath searchPath;
    private final MeterRegistry registry;
    private final Map<String, Counter> successes = new ConcurrentHashMap<>();

    /**
     * Creates the plugin.
     *
     * @param zones the zones in which to complete the search path
     */
    AutopathPlugin(List<DomainName> zones, SearchPath searchPath, MeterRegistry registry) {
        this.zones = List.copyOf(zones);
        this.searchPath = searchPath;
        this.registry = registry;
    }

    @Override
    public String name() {
        return "autopath";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName queryName = request.query().name();
        if (zones.stream().noneMatch(queryName::isWithin)) {
            return next.handle(request);
        }
        List<DomainName> path = searchPath.domainsFor(request);
        if (path.isEmpty()
                || !queryName.isWithin(path.getFirst())
                || queryName.equals(path.getFirst())) {
            return next.handle(request);
        }
        String[] shortName = queryName.labelsBelow(path.getFirst()).toArray(String[]::new);
        Reply first = next.handle(request);
        if (endsSearch(first)) {
            return completeSearch(request, first);
        }
        int shortNameBytes = queryName.length() - path.getFirst().length();
        for (DomainName zone : path.subList(1, path.size())) {
            if (shortNameBytes + zone.length() <= MAX_NAME_BYTES) {
                DomainName name = DomainName.below(zone, shortName);
                var query = request.query().withQuestion(name, request.query().type());
                Reply reply = next.handle(request.withQuery(query));
                if (endsSearch(reply)) {
                    return completeSearch(request, reply);
                }
            }
        }
        return first;
    }

    /**
     * Returns true if the response is final. This includes NODATA, at which the client would also
     * stop, and REFUSED.
     */
    private static boolean endsSearch(Reply reply) {
        return switch (reply.code()) {
            case ResponseCode.NXDOMAIN,
                    ResponseCode.SERVFAIL,
                    ResponseCode.FORMERR,
                    ResponseCode.NOTIMP ->
                    false;
            default -> true;
        };
    }

    private Reply completeSearch(Request request, Reply reply) {
        successes.computeIfAbsent(request.server(), this::registerCounter).increment();
        DomainName queryName = request.query().name();
        List<ResourceRecord> records = reply.answers();
        if (records.isEmpty()
                || records.stream().anyMatch(record -> record.owner().equals(queryName))) {
            return reply;
        }
        ResourceRecord first = records.getFirst();
        List<ResourceRecord> answers = new ArrayList<>(records.size() + 1);
        answers.add(ResourceRecord.name(queryName, RecordType.CNAME, first.ttl(), first.owner()));
        answers.addAll(records);
        return reply.withSections(answers, reply.authority(), reply.additional());
    }

    private Counter registerCounter(String server) {
        return Counter.builder("coredns_autopath_success")
                .description("Queries for which a name was found on the search path.")
                .tag("server", server)
                .register(registry);
    }
}
