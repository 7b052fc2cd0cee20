package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;

import java.util.List;
import java.util.Optional;

/**
 * The {@code forward} plugin. Sends a query to the first {@link ZoneForwarder} that covers its
 * name. If the response matches that forwarder's {@code next} or {@code next_on_nodata} option,
 * tries the following one.
 */
final class ForwardPlugin implements Plugin {
    private final List<ZoneForwarder> forwarders;

    ForwardPlugin(List<ZoneForwarder> forwarders) {
        this.forwarders = List.copyOf(forwarders);
    }

    @Override
    public String name() {
        return "forward";
    }

    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Optional<Reply> lastResponse = Optional.empty();
        for (ZoneForwarder forwarder : forwarders) {
            if (forwarder.covers(request.query().name())) {
                Reply reply = forwarder.forward(request);
                if (!forwarder.shouldTryNextForwarder(reply)) {
                    return reply;
                }
                lastResponse = Optional.of(reply);
            }
        }
        return lastResponse.orElseGet(() -> next.handle(request));
    }
}
