package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.wire.Reply;

import io.micrometer.core.instrument.Counter;

import java.time.InstantSource;
import java.util.Optional;

/**
 * The sink for one collector. Filters exchanges by message type, timestamps them and queues them for sending. Thread-safe.
 */
final class Tap {
    private static final Reply NONE = Reply.silence("");

    private final TapSettings settings;
    private final InstantSource clock;
    private final TapQueue queue;
    private final boolean tellsOfClients;
    private final boolean tellsOfForwarders;

    Tap(TapSettings settings, Services services) {
        this.settings = settings;
        this.clock = services.clock();
        this.queue =
                new TapQueue(
                        settings,
                        Counter.builder("portolan_dns_dnstap_dropped")
                                .description("DNS exchanges dropped instead of being sent to a dnstap collector.")
                                .tag("to", settings.collector().toString())
                                .register(services.registry()));
        this.tellsOfClients =
                settings.types().contains(MessageType.CLIENT_QUERY)
                        || settings.types().contains(MessageType.CLIENT_RESPONSE);
        this.tellsOfForwarders =
                settings.types().contains(MessageType.FORWARDER_QUERY)
                        || settings.types().contains(MessageType.FORWARDER_RESPONSE);
    }

    AutoCloseable start() {
        return queue.start();
    }

    void exchanged(Exchange exchange) {
        if (tellsOfClients) {
            queue.offer(new Tapped.ByClient(exchange, clock.instant(), extra(exchange)));
        }
    }

    void exchanged(Request request, UpstreamTap.Peer upstream, Optional<Reply> reply, long nanos) {
        if (tellsOfForwarders) {
            String extra =
                    settings.extra().isEmpty()
                            ? ""
                            : extra(new Exchange(request, reply.orElse(NONE), 0, 0, nanos));
            queue.offer(
                    new Tapped.ByForwarder(
                            request, upstream, reply, clock.instant(), nanos, extra));
        }
    }

    /**
 * Expands the {@code extra} format before queuing, because a request's metadata is confined to the thread that serves it.
 */
    private String extra(Exchange exchange) {
        return settings.extra().map(format -> format.fill(exchange)).orElse("");
    }
}
