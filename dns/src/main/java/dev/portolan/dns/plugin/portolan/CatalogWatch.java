package dev.portolan.dns.plugin.portolan;

import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.plugin.Repeated;
import dev.portolan.dns.plugin.ZoneChanges;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.util.List;

/**
 * Polls the catalog revision once per second and reports the zones as changed when it advances, so that secondaries receive a NOTIFY.
 */
final class CatalogWatch {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final CatalogSource source;
    private final List<DomainName> zones;
    private final ZoneChanges changes;
    private Revision told = Revision.ZERO;

    private CatalogWatch(CatalogSource source, List<DomainName> zones, ZoneChanges changes) {
        this.source = source;
        this.zones = List.copyOf(zones);
        this.changes = changes;
    }

    /**
 * Starts polling until the result is closed.
 */
    static AutoCloseable start(CatalogSource source, List<DomainName> zones, ZoneChanges changes) {
        return Repeated.every(
                PAUSE, "dns-catalog-watch", new CatalogWatch(source, zones, changes)::look);
    }

    private void look() {
        source.current()
                .map(catalog -> catalog.revision())
                .filter(revision -> revision.isAfter(told))
                .ifPresent(revision -> {
                    told = revision;
                    zones.forEach(changes::changed);
                });
    }
}
