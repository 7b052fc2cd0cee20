package dev.portolan.dns.plugin.dnstap;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;

import java.util.List;
import java.util.Optional;

/**
 * The {@code dnstap} plugin. Reports a server block's exchanges with clients and upstreams to every configured collector.
 */
final class DnstapPlugin implements Plugin, UpstreamTap {
    private final List<Tap> taps;

    DnstapPlugin(List<Tap> taps) {
        this.taps = List.copyOf(taps);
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
    public void observe(Exchange exchange) {
        for (Tap tap : taps) {
            tap.exchanged(exchange);
        }
    }

    @Override
    public void exchanged(Request request, Peer upstream, Optional<Reply> reply, long nanos) {
        for (Tap tap : taps) {
            tap.exchanged(request, upstream, reply, nanos);
        }
    }
}
