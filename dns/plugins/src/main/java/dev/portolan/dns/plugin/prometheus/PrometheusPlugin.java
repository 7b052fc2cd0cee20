package dev.portolan.dns.plugin.prometheus;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.RequestTimer;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The {@code prometheus} plugin: records query metrics with CoreDNS's names and labels, so that
 * existing dashboards and alerts keep working.
 */
final class PrometheusPlugin implements Plugin {
    /** The query types with their own label value. All others are counted as {@code other}. */
    private static final Set<String> LABELED_TYPES =
            Set.of(
                    "A", "AAAA", "ANY", "CNAME", "DNSKEY", "DS", "HTTPS", "MX", "NAPTR", "NS",
                    "NSEC", "NSEC3", "PTR", "RRSIG", "SOA", "SRV", "SVCB", "TXT");

    /** CoreDNS's histogram buckets for message sizes, in bytes. */
    private static final double[] SIZE_BUCKETS = {
        100, 200, 300, 400, 511, 1023, 2047, 4095, 8291, 16e3, 32e3, 48e3, 64e3
    };

    private record RequestLabels(
            String server, DomainName zone, String protocol, String family, String type) {}

    private record ResponseLabels(String server, DomainName zone, int code, String plugin) {}

    private record SizeLabels(String server, DomainName zone, String protocol) {}

    private record ZoneLabels(String server, DomainName zone) {}

    private record SizeSummaries(DistributionSummary requests, DistributionSummary replies) {}

    private record ZoneMeters(Timer duration, Counter dnssecRequests) {}

    /** The placeholder zone of queries that matched no server block. */
    private static final DomainName DROPPED = DomainName.parse("dropped.");

    private final MeterRegistry registry;
    private final String view;
    private final Counter panics;
    private final Map<RequestLabels, Counter> requests = new ConcurrentHashMap<>();
    private final Map<ResponseLabels, Counter> replies = new ConcurrentHashMap<>();
    private final Map<SizeLabels, SizeSummaries> sizes = new ConcurrentHashMap<>();
    private final Map<ZoneLabels, ZoneMeters> zoneMeters = new ConcurrentHashMap<>();

    /**
     * Creates the plugin.
     *
     * @param view the name of the server block's view
     */
    PrometheusPlugin(MeterRegistry registry, String view) {
        this.registry = registry;
        this.view = view;
        this.panics =
                Counter.builder("coredns_panics")
                        .description("Queries during which a plugin threw an exception.")
                        .register(registry);
    }

    @Override
    public String name() {
        return "prometheus";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        try {
            return next.handle(request);
        } catch (RuntimeException e) {
            panics.increment();
            throw e;
        }
    }

    /** Returns a constant, because this plugin never invalidates the listener's response cache. */
    @Override
    public long cacheVersion() {
        return 0;
    }

    @Override
    public boolean observes() {
        return true;
    }

    @Override
    public void observe(DnsExchange exchange) {
        recordMetrics(exchange, exchange.request().zone());
    }

    @Override
    public void observeDropped(DnsExchange exchange) {
        recordMetrics(exchange, DROPPED);
    }

    private void recordMetrics(DnsExchange exchange, DomainName zone) {
        var request = exchange.request();
        String server = request.server();
        String protocol = request.transport().label();
        String type = RecordType.name(request.query().type());
        String family = request.client().getAddress().getAddress().length == 4 ? "1" : "2";

        requests.computeIfAbsent(
                        new RequestLabels(
                                server,
                                zone,
                                protocol,
                                family,
                                LABELED_TYPES.contains(type) ? type : "other"),
                        this::requestCounter)
                .increment();
        replies.computeIfAbsent(
                        new ResponseLabels(
                                server, zone, exchange.reply().code(), exchange.reply().source()),
                        this::replyCounter)
                .increment();
        SizeSummaries size =
                sizes.computeIfAbsent(new SizeLabels(server, zone, protocol), this::sizeSummaries);
        size.requests().record(exchange.requestBytes());
        size.replies().record(exchange.replyBytes());
        ZoneMeters meters =
                zoneMeters.computeIfAbsent(new ZoneLabels(server, zone), this::registerZoneMeters);
        meters.duration().record(exchange.durationNanos(), TimeUnit.NANOSECONDS);
        if (request.query().dnssecOk()) {
            meters.dnssecRequests().increment();
        }
    }

    private Counter requestCounter(RequestLabels labels) {
        return Counter.builder("coredns_dns_requests")
                .description("Queries by zone, protocol, address family and type.")
                .tags(tags(labels.server(), labels.zone()))
                .tags("proto", labels.protocol(), "family", labels.family(), "type", labels.type())
                .register(registry);
    }

    private Counter replyCounter(ResponseLabels labels) {
        return Counter.builder("coredns_dns_responses")
                .description("Responses by zone, rcode and originating plugin.")
                .tags(tags(labels.server(), labels.zone()))
                .tags("rcode", ResponseCode.name(labels.code()), "plugin", labels.plugin())
                .register(registry);
    }

    private SizeSummaries sizeSummaries(SizeLabels labels) {
        return new SizeSummaries(
                summary("coredns_dns_request_size", "Size of queries in bytes.", labels),
                summary("coredns_dns_response_size", "Size of responses in bytes.", labels));
    }

    private DistributionSummary summary(String name, String description, SizeLabels labels) {
        return DistributionSummary.builder(name)
                .description(description)
                .baseUnit("bytes")
                .tags(tags(labels.server(), labels.zone()))
                .tags("proto", labels.protocol())
                .serviceLevelObjectives(SIZE_BUCKETS)
                .register(registry);
    }

    private ZoneMeters registerZoneMeters(ZoneLabels labels) {
        Tags tags = tags(labels.server(), labels.zone());
        return new ZoneMeters(
                RequestTimer.builder("coredns_dns_request_duration")
                        .description("Time taken to answer a query.")
                        .tags(tags)
                        .register(registry),
                Counter.builder("coredns_dns_do_requests")
                        .description("Queries with the DO bit.")
                        .tags(tags)
                        .register(registry));
    }

    private Tags tags(String server, DomainName zone) {
        return zone.equals(DROPPED)
                ? Tags.of("server", server, "zone", "dropped", "view", "")
                : Tags.of("server", server, "zone", zone.lowerCase(), "view", view);
    }
}
