package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.plugin.file.TransferReplies;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.Zone;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves AXFR and IXFR for cluster set zones. Each secondary receives the zone as clients at its location see it. Versions are built on demand and retained, so that the next transfer can be incremental. Thread-safe.
 */
final class ClusterSetTransfers {
    private final TransferReplies replies;
    private final Map<View, Zone> given = new ConcurrentHashMap<>();

    private record View(DomainName zone, ClientLocation client) {}

    ClusterSetTransfers(String source) {
        this.replies = new TransferReplies(source);
    }

    Reply reply(Request request, DomainName zone, ClusterSetNames names, ClientLocation client) {
        if (PortolanSettings.isReverse(zone) || !replies.isAllowed(request, zone)) {
            return replies.refused();
        }
        if (request.transport() == Transport.UDP) {
            // Building the zone would stall other UDP queries, so answer with the SOA only.
            return names.answer(request.query().about(zone, RecordType.SOA), zone, client);
        }
        return replies.reply(
                request,
                given.compute(
                        new View(zone, client), (view, before) -> newest(view, before, names)));
    }

    private static Zone newest(View view, @Nullable Zone before, ClusterSetNames names) {
        if (before != null && !before.timers().isOlderThan(names.catalog().revision().value())) {
            return before;
        }
        Zone next = new ClusterSetZone(names, view.zone(), view.client()).read();
        return before == null ? next : next.after(before);
    }
}
