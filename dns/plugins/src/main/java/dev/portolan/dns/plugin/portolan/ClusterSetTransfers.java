package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneTransferResponder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.Zone;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves AXFR and IXFR for cluster set zones. Each secondary receives the zone as clients at its
 * location see it. Versions are built on demand and retained, so that the next transfer can be
 * incremental. Thread-safe.
 */
final class ClusterSetTransfers {
    private final ZoneTransferResponder replies;
    private final Map<View, Zone> zonesByView = new ConcurrentHashMap<>();

    private record View(DomainName zone, ClientLocation client) {}

    ClusterSetTransfers(String pluginName) {
        this.replies = new ZoneTransferResponder(pluginName);
    }

    Reply reply(
            Request request, DomainName zone, ClusterSetResolver resolver, ClientLocation client) {
        if (zone.isReverse() || !replies.isAllowed(request, zone)) {
            return replies.refused();
        }
        if (request.transport() == DnsTransport.UDP) {
            // Building the zone would stall other UDP queries, so answer with the SOA only.
            return resolver.answer(
                    request.query().withQuestion(zone, RecordType.SOA), zone, client);
        }
        return replies.respond(
                request,
                zonesByView.compute(
                        new View(zone, client),
                        (view, previous) -> refresh(view, previous, resolver)));
    }

    private static Zone refresh(View view, @Nullable Zone previous, ClusterSetResolver resolver) {
        if (previous != null
                && !previous.timers().isOlderThan(resolver.catalog().revision().value())) {
            return previous;
        }
        Zone next = new ClusterSetZoneBuilder(resolver, view.zone(), view.client()).build();
        return previous == null ? next : next.withHistoryFrom(previous);
    }
}
