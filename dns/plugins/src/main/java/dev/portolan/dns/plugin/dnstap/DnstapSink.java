package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.dnstap.proto.Message;
import dev.portolan.dns.wire.Reply;

import io.micrometer.core.instrument.Counter;

import java.time.InstantSource;
import java.util.Optional;

/**
 * The sink for one collector. Filters exchanges by message type, timestamps them and queues them
 * for sending. Thread-safe.
 */
final class DnstapSink {
    private static final Reply NO_RESPONSE = Reply.drop("");

    private final DnstapSettings settings;
    private final InstantSource clock;
    private final DnstapSender sender;
    private final boolean logsClients;
    private final boolean logsForwarders;

    DnstapSink(DnstapSettings settings, PluginServices services) {
        this.settings = settings;
        this.clock = services.clock();
        this.sender =
                new DnstapSender(
                        settings,
                        Counter.builder("portolan_dns_dnstap_dropped")
                                .description(
                                        "DNS exchanges dropped instead of being sent to a dnstap"
                                                + " collector.")
                                .tag("to", settings.collector().toString())
                                .register(services.registry()));
        this.logsClients =
                settings.types().contains(Message.Type.CLIENT_QUERY)
                        || settings.types().contains(Message.Type.CLIENT_RESPONSE);
        this.logsForwarders =
                settings.types().contains(Message.Type.FORWARDER_QUERY)
                        || settings.types().contains(Message.Type.FORWARDER_RESPONSE);
    }

    AutoCloseable start() {
        return sender.start();
    }

    void logClientExchange(DnsExchange exchange) {
        if (logsClients) {
            sender.offer(
                    new DnstapEvent.ClientExchange(
                            exchange, clock.instant(), formatExtra(exchange)));
        }
    }

    void logUpstreamExchange(
            Request request,
            UpstreamObserver.Peer upstream,
            Optional<Reply> reply,
            long durationNanos) {
        if (logsForwarders) {
            String extra = "";
            if (!settings.extra().isEmpty()) {
                Reply response = reply.orElse(NO_RESPONSE);
                extra = formatExtra(new DnsExchange(request, response, 0, 0, durationNanos));
            }
            sender.offer(
                    new DnstapEvent.UpstreamExchange(
                            request, upstream, reply, clock.instant(), durationNanos, extra));
        }
    }

    /**
     * Expands the {@code extra} format before queuing, because a request's metadata is confined to
     * the thread that serves it.
     */
    private String formatExtra(DnsExchange exchange) {
        return settings.extra().map(format -> format.format(exchange)).orElse("");
    }
}
