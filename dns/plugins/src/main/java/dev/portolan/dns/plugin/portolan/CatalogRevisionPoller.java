package dev.portolan.dns.plugin.portolan;

import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.plugin.PeriodicPluginTask;
import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.util.List;

/**
 * Polls the revision of the catalog of exported services once per second. The revision is the
 * zones' SOA serial, so when it changes the zones are reported as changed and secondaries receive a
 * NOTIFY.
 */
final class CatalogRevisionPoller {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final CatalogSource source;
    private final List<DomainName> zones;
    private final ZoneChangeNotifier notifier;
    private Revision notifiedRevision = Revision.ZERO;

    CatalogRevisionPoller(
            CatalogSource source, List<DomainName> zones, ZoneChangeNotifier notifier) {
        this.source = source;
        this.zones = List.copyOf(zones);
        this.notifier = notifier;
    }

    /** Starts polling until the result is closed. */
    AutoCloseable start() {
        return PeriodicPluginTask.every(POLL_INTERVAL, "dns-catalog-watch", this::poll);
    }

    private void poll() {
        source.current()
                .map(catalog -> catalog.revision())
                .filter(revision -> !revision.equals(notifiedRevision))
                .ifPresent(revision -> {
                    notifiedRevision = revision;
                    zones.forEach(notifier::publish);
                });
    }
}
