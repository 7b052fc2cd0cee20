package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneReplies;
import dev.portolan.dns.wire.Flags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The {@code secondary} plugin: answers from transferred zones, and refreshes a zone when one of its primaries sends a NOTIFY (RFC 1996).
 */
final class SecondaryPlugin implements Plugin {
    private static final int NOTIFY = 4;

    private final List<Served> directives;

/**
 * The zones of one {@code secondary} directive, and the responder configured for them.
 */
    record Served(ZoneCopies copies, ZoneReplies replies) {}

    SecondaryPlugin(List<Served> directives) {
        this.directives = List.copyOf(directives);
    }

    @Override
    public String name() {
        return "secondary";
    }

    @Override
    public Reply serve(Request request, Handler next) {
        for (Served served : directives) {
            Optional<ZoneCopy> copy = served.copies().table().find(request.query().name());
            if (copy.isPresent()) {
                return request.query().opcode() == NOTIFY
                        ? notified(request, served.copies(), copy.get())
                        : served.replies().reply(request, copy.get().zone(), next);
            }
        }
        return next.handle(request);
    }

    private Reply notified(Request request, ZoneCopies copies, ZoneCopy copy) {
        InetAddress client = request.client().getAddress();
        boolean isPrimary =
                copies.settings().primaries().stream()
                        .anyMatch(primary -> primary.address().getAddress().equals(client));
        if (!isPrimary || !copy.origin().equals(request.query().name())) {
            return Reply.failure(ResponseCode.REFUSED, name(), "refused NOTIFY from " + client + ": not a primary of this zone");
        }
        copies.refresh(copy);
        return Reply.bare(ResponseCode.NOERROR, Flags.AUTHORITATIVE, name(), "")
                .forThisClientOnly();
    }
}
