package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.Opcode;

import java.net.InetAddress;
import java.util.List;

/**
 * The {@code secondary} plugin: answers from transferred zones, and refreshes a zone when one of
 * its primaries sends a NOTIFY (RFC 1996).
 */
final class SecondaryPlugin implements Plugin {

    private final List<ZoneGroup> groups;

    /** The zones of one {@code secondary} directive, and the responder configured for them. */
    record ZoneGroup(SecondaryZoneSet zones, ZoneResponder replies) {}

    SecondaryPlugin(List<ZoneGroup> groups) {
        this.groups = List.copyOf(groups);
    }

    @Override
    public String name() {
        return "secondary";
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        record Match(ZoneGroup group, SecondaryZone zone) {}
        Match longest = null;
        for (ZoneGroup group : groups) {
            SecondaryZone zone = group.zones().table().find(request.query().name()).orElse(null);
            if (zone != null
                    && (longest == null
                            || zone.origin().length() > longest.zone().origin().length())) {
                longest = new Match(group, zone);
            }
        }
        if (longest == null) {
            return next.handle(request);
        }
        return request.query().opcode() == Opcode.NOTIFY
                ? handleNotify(request, longest.group().zones(), longest.zone())
                : longest.group().replies().respond(request, longest.zone().zone(), next);
    }

    private Reply handleNotify(Request request, SecondaryZoneSet zones, SecondaryZone secondary) {
        InetAddress client = request.client().getAddress();
        boolean isPrimary =
                zones.settings().primaries().stream()
                        .anyMatch(primary -> primary.address().getAddress().equals(client));
        if (!isPrimary || !secondary.origin().equals(request.query().name())) {
            return Reply.failure(
                    ResponseCode.REFUSED,
                    name(),
                    "refused NOTIFY from " + client + ": not a primary of this zone");
        }
        zones.refreshNow(secondary);
        return Reply.empty(ResponseCode.NOERROR, HeaderFlags.AUTHORITATIVE, name(), "")
                .forThisClientOnly();
    }
}
