package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Reply;

import java.util.List;
import java.util.Optional;

/**
 * The {@code forward} plugin. Sends a query to the first {@link Forwarder} that covers its name. If the response matches that forwarder's {@code next} or {@code next_on_nodata} option, tries the following one.
 */
final class ForwardPlugin implements Plugin {
    private final List<Forwarder> forwarders;

    ForwardPlugin(List<Forwarder> forwarders) {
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
    public Reply serve(Request request, Handler next) {
        Optional<Reply> last = Optional.empty();
        for (Forwarder forwarder : forwarders) {
            if (forwarder.covers(request.query().name())) {
                Reply reply = forwarder.forward(request);
                if (!forwarder.handsOn(reply)) {
                    return reply;
                }
                last = Optional.of(reply);
            }
        }
        return last.orElseGet(() -> next.handle(request));
    }
}
