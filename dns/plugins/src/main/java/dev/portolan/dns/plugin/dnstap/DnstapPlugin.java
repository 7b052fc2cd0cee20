package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;

import java.util.List;
import java.util.Optional;

/**
 * The {@code dnstap} plugin. Reports a server block's exchanges with clients and upstreams to every
 * configured collector.
 */
final class DnstapPlugin implements Plugin, UpstreamObserver {
    private final List<DnstapSink> sinks;

    DnstapPlugin(List<DnstapSink> sinks) {
        this.sinks = List.copyOf(sinks);
    }

    @Override
    public String name() {
        return "dnstap";
    }

    @Override
    public boolean observes() {
        return true;
    }

    @Override
    public void observe(DnsExchange exchange) {
        for (DnstapSink sink : sinks) {
            sink.logClientExchange(exchange);
        }
    }

    @Override
    public void onUpstreamExchange(
            Request request, Peer upstream, Optional<Reply> reply, long durationNanos) {
        for (DnstapSink sink : sinks) {
            sink.logUpstreamExchange(request, upstream, reply, durationNanos);
        }
    }
}
