package dev.portolan.dns.plugin.portolan;

import com.google.common.cache.CacheBuilder;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneTransferResponder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.Zone;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;

/**
 * Serves AXFR and IXFR for cluster set zones. Each secondary receives the zone as clients at its
 * location see it. Versions are built on demand and retained, so that the next transfer can be
 * incremental. Thread-safe.
 */
final class ClusterSetTransfers {
    /** A secondary whose view has been evicted gets a full transfer. */
    private static final int MAX_VIEWS = 64;

    private static final Duration MAX_IDLE = Duration.ofDays(1);

    private final ZoneTransferResponder replies;
    private final Map<View, Zone> zonesByView =
            CacheBuilder.newBuilder()
                    .maximumSize(MAX_VIEWS)
                    .expireAfterAccess(MAX_IDLE)
                    .<View, Zone>build()
                    .asMap();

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
        return replies.respond(request, currentZone(zone, resolver, client));
    }

    Zone currentZone(DomainName zone, ClusterSetResolver resolver, ClientLocation client) {
        return zonesByView.compute(
                new View(zone, client), (view, previous) -> refresh(view, previous, resolver));
    }

    private static Zone refresh(View view, @Nullable Zone previous, ClusterSetResolver resolver) {
        if (previous != null
                && (int) previous.timers().serial()
                        == (int) resolver.catalog().revision().value()) {
            return previous;
        }
        Zone next = new ClusterSetZoneBuilder(resolver, view.zone(), view.client()).build();
        return previous == null ? next : next.withHistoryFrom(previous);
    }
}
