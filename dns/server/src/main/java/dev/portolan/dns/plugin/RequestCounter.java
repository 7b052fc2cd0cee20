package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A request counter with CoreDNS's labels: {@code server}, {@code view} and optionally {@code
 * zone}.
 */
public final class RequestCounter {
    private record ServerAndZone(String server, DomainName zone) {}

    private final MeterRegistry registry;
    private final String view;
    private final String name;
    private final String description;
    private final Map<String, Counter> byServer = new ConcurrentHashMap<>();
    private final Map<ServerAndZone, Counter> byZone = new ConcurrentHashMap<>();

    /**
     * Creates a counter.
     *
     * @param view the name of the server block's view
     * @param name the metric name without {@code _total}
     */
    public RequestCounter(MeterRegistry registry, String view, String name, String description) {
        this.registry = registry;
        this.view = view;
        this.name = name;
        this.description = description;
    }

    public void increment(Request request) {
        byServer.computeIfAbsent(request.server(), server -> counter(server).register(registry))
                .increment();
    }

    /**
     * Counts a request with a {@code zone} label.
     *
     * @param zone the zone of the matching rule
     */
    public void increment(Request request, DomainName zone) {
        byZone.computeIfAbsent(
                        new ServerAndZone(request.server(), zone),
                        key ->
                                counter(key.server())
                                        .tag("zone", key.zone().lowerCase())
                                        .register(registry))
                .increment();
    }

    private Counter.Builder counter(String server) {
        return Counter.builder(name).description(description).tags("server", server, "view", view);
    }
}
