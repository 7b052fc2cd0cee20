package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneTable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The zones of one {@code secondary} directive: the configured zones and, with {@code catalog},
 * their member zones (RFC 9432). Each zone has its own refresh thread between {@link #start} and
 * {@link #close}.
 */
final class SecondaryZoneSet implements AutoCloseable {
    /** The limit of the random delay that keeps zones from refreshing at the same time. */
    private static final int MAX_JITTER_MILLIS = 2000;

    private final Settings settings;
    private final PluginServices services;
    private final ZoneChangeNotifier notifier;
    private final Map<SecondaryZone, RefreshTask> refreshTasks = new HashMap<>();

    /** Maps each catalog zone to its member zones, and each member zone to its member node. */
    private final Map<DomainName, Map<DomainName, DomainName>> membersByCatalog = new HashMap<>();

    private Map<DomainName, DomainName> memberNodes = Map.of();
    private volatile ZoneTable<SecondaryZone> table;
    private volatile boolean isClosed;

    /**
     * The parsed options of the directive.
     *
     * @param catalogDomains the domains to which member zones are restricted, or empty if the zones
     *     are not catalogs
     */
    record Settings(
            List<DomainName> zones,
            List<PrimaryServer> primaries,
            Optional<List<DomainName>> catalogDomains) {}

    private record RefreshTask(Thread thread, Semaphore wakeUp) {}

    SecondaryZoneSet(Settings settings, PluginServices services, ZoneChangeNotifier notifier) {
        this.settings = settings;
        this.services = services;
        this.notifier = notifier;
        Map<DomainName, SecondaryZone> zonesByName = new HashMap<>();
        settings.zones().forEach(zone -> zonesByName.put(zone, createZone(zone)));
        this.table = ZoneTable.of(zonesByName);
    }

    Settings settings() {
        return settings;
    }

    ZoneTable<SecondaryZone> table() {
        return table;
    }

    synchronized SecondaryZoneSet start() {
        table.values().forEach(this::startRefreshing);
        return this;
    }

    /** Wakes the zone's refresh thread. */
    synchronized void refreshNow(SecondaryZone secondary) {
        RefreshTask task = refreshTasks.get(secondary);
        if (task != null) {
            task.wakeUp().release();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(refreshTasks.keySet()).forEach(this::stopRefreshing);
    }

    private SecondaryZone createZone(DomainName zone) {
        return new SecondaryZone(
                zone,
                settings.primaries(),
                services.clock(),
                next -> {
                    notifier.publish(zone);
                    if (settings.catalogDomains().isPresent() && settings.zones().contains(zone)) {
                        reconcileMembers(next, settings.catalogDomains().get());
                    }
                });
    }

    /**
     * Starts newly listed member zones, and stops the ones that no catalog lists any more. A zone
     * whose member node changed is reset (RFC 9432 §5.4). A broken catalog is ignored (§5.1).
     */
    private synchronized void reconcileMembers(Zone catalog, List<DomainName> allowedDomains) {
        Optional<Map<DomainName, DomainName>> members =
                CatalogZoneParser.memberZones(catalog, allowedDomains);
        if (isClosed || members.isEmpty()) {
            return;
        }
        membersByCatalog.put(catalog.origin(), members.get());
        Map<DomainName, SecondaryZone> zonesByName = new HashMap<>();
        for (DomainName zone : settings.zones()) {
            table.get(zone).ifPresent(secondary -> zonesByName.put(zone, secondary));
        }
        Map<DomainName, DomainName> nodes = new HashMap<>();
        for (DomainName zone : settings.zones()) {
            membersByCatalog
                    .getOrDefault(zone, Map.of())
                    .forEach((member, node) -> {
                        if (!zonesByName.containsKey(member)) {
                            boolean sameNode = node.equals(memberNodes.get(member));
                            zonesByName.put(
                                    member,
                                    table.get(member)
                                            .filter(secondary -> sameNode)
                                            .orElseGet(() -> createZone(member)));
                            nodes.put(member, node);
                        }
                    });
        }
        memberNodes = nodes;
        table = ZoneTable.of(zonesByName);
        zonesByName.values().forEach(this::startRefreshing);
        for (SecondaryZone secondary : List.copyOf(refreshTasks.keySet())) {
            if (!isActive(secondary)) {
                stopRefreshing(secondary);
            }
        }
    }

    private void stopRefreshing(SecondaryZone secondary) {
        RefreshTask task = refreshTasks.remove(secondary);
        if (task != null) {
            task.thread().interrupt();
        }
    }

    private void startRefreshing(SecondaryZone secondary) {
        refreshTasks.computeIfAbsent(
                secondary,
                added -> {
                    var wakeUp = new Semaphore(0);
                    return new RefreshTask(
                            Thread.ofVirtual()
                                    .name("dns-secondary")
                                    .start(() -> refreshLoop(added, wakeUp)),
                            wakeUp);
                });
    }

    /**
     * Returns true while the zone is still served. The refresh loop checks this because a transfer
     * may swallow an interrupt.
     */
    private boolean isActive(SecondaryZone secondary) {
        return !isClosed && table.get(secondary.origin()).filter(secondary::equals).isPresent();
    }

    private void refreshLoop(SecondaryZone secondary, Semaphore wakeUp) {
        try {
            while (isActive(secondary)) {
                Duration delay = secondary.refresh();
                long millis = delay.toMillis() + services.random().nextInt(MAX_JITTER_MILLIS);
                if (wakeUp.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                    wakeUp.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
