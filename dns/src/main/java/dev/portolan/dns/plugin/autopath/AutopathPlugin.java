package dev.portolan.dns.plugin.autopath;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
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
 * The {@code autopath} plugin. If a query name ends in the client's first search domain and does not resolve, the plugin tries the remaining domains. It returns the first result behind a CNAME from the original name.
 */
final class AutopathPlugin implements Plugin {
    private static final int MAX_NAME = 255;

    private final List<DomainName> zones;
    private final SearchPath search;
    private final MeterRegistry registry;
    private final Map<String, Counter> successes = new ConcurrentHashMap<>();

    /**
 * Creates the plugin.
 * @param zones the zones in which to complete the search path
 */
    AutopathPlugin(List<DomainName> zones, SearchPath search, MeterRegistry registry) {
        this.zones = List.copyOf(zones);
        this.search = search;
        this.registry = registry;
    }

    @Override
    public String name() {
        return "autopath";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        DomainName asked = request.query().name();
        if (zones.stream().noneMatch(asked::isWithin)) {
            return next.handle(request);
        }
        List<DomainName> path = search.of(request);
        if (path.isEmpty() || !asked.isWithin(path.getFirst()) || asked.equals(path.getFirst())) {
            return next.handle(request);
        }
        String[] shortName = asked.labelsBelow(path.getFirst()).toArray(String[]::new);
        Reply first = next.handle(request);
        if (isFound(first)) {
            return found(request, first);
        }
        int length = asked.length() - path.getFirst().length();
        for (DomainName zone : path.subList(1, path.size())) {
            if (length + zone.length() <= MAX_NAME) {
                DomainName name = DomainName.below(zone, shortName);
                var query = request.query().about(name, request.query().type());
                Reply reply = next.handle(request.withQuery(query));
                if (isFound(reply)) {
                    return found(request, reply);
                }
            }
        }
        return first;
    }

    /**
 * Returns true if the response is final. This includes NODATA, at which the client would also stop, and REFUSED.
 */
    private static boolean isFound(Reply reply) {
        return switch (reply.code()) {
            case ResponseCode.NXDOMAIN,
                    ResponseCode.SERVFAIL,
                    ResponseCode.FORMERR,
                    ResponseCode.NOTIMP ->
                    false;
            default -> true;
        };
    }

    private Reply found(Request request, Reply reply) {
        successes.computeIfAbsent(request.server(), this::counter).increment();
        DomainName asked = request.query().name();
        List<ResourceRecord> found = reply.answers();
        if (found.isEmpty() || found.stream().anyMatch(record -> record.owner().equals(asked))) {
            return reply;
        }
        ResourceRecord first = found.getFirst();
        List<ResourceRecord> answers = new ArrayList<>(found.size() + 1);
        answers.add(ResourceRecord.name(asked, RecordType.CNAME, first.ttl(), first.owner()));
        answers.addAll(found);
        return reply.withSections(answers, reply.authority(), reply.additional());
    }

    private Counter counter(String server) {
        return Counter.builder("coredns_autopath_success")
                .description("Queries for which a name was found on the search path.")
                .tag("server", server)
                .register(registry);
    }
}
