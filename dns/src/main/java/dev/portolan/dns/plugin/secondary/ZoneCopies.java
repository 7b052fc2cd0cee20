package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.plugin.ZoneChanges;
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
 * The zones of one {@code secondary} directive: the configured zones and, with {@code catalog}, their member zones (RFC 9432). Each zone has its own refresh thread between {@link #start} and {@link #close}.
 */
final class ZoneCopies implements AutoCloseable {
    /**
 * The limit of the random delay that keeps zones from refreshing at the same time.
 */
    private static final int JITTER = 2000;

    private final Settings settings;
    private final Services services;
    private final ZoneChanges changes;
    private final Map<ZoneCopy, Running> running = new HashMap<>();

    /**
 * Maps each catalog zone to its member zones, and each member zone to its member node.
 */
    private final Map<DomainName, Map<DomainName, DomainName>> listed = new HashMap<>();

    private Map<DomainName, DomainName> memberNodes = Map.of();
    private volatile ZoneTable<ZoneCopy> table;
    private volatile boolean isClosed;

    /**
 * The parsed options of the directive.
 * @param catalog the domains to which member zones are restricted, or empty if the zones are not catalogs
 */
    record Settings(
            List<DomainName> zones, List<Primary> primaries, Optional<List<DomainName>> catalog) {}

    private record Running(Thread thread, Semaphore wake) {}

    ZoneCopies(Settings settings, Services services, ZoneChanges changes) {
        this.settings = settings;
        this.services = services;
        this.changes = changes;
        Map<DomainName, ZoneCopy> copies = new HashMap<>();
        settings.zones().forEach(zone -> copies.put(zone, copy(zone)));
        this.table = ZoneTable.of(copies);
    }

    Settings settings() {
        return settings;
    }

    ZoneTable<ZoneCopy> table() {
        return table;
    }

    synchronized ZoneCopies start() {
        table.values().forEach(this::run);
        return this;
    }

    /**
 * Wakes the zone's refresh thread.
 */
    synchronized void refresh(ZoneCopy copy) {
        Running asked = running.get(copy);
        if (asked != null) {
            asked.wake().release();
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    private ZoneCopy copy(DomainName zone) {
        return new ZoneCopy(
                zone,
                settings.primaries(),
                services.clock(),
                next -> {
                    changes.changed(zone);
                    if (settings.catalog().isPresent() && settings.zones().contains(zone)) {
                        takeMembers(next, settings.catalog().get());
                    }
                });
    }

    /**
 * Starts newly listed member zones, and stops the ones that no catalog lists any more. A zone whose member node changed is reset (RFC 9432 §5.4). A broken catalog is ignored (§5.1).
 */
    private synchronized void takeMembers(Zone catalog, List<DomainName> allowed) {
        Optional<Map<DomainName, DomainName>> members = Catalog.members(catalog, allowed);
        if (isClosed || members.isEmpty()) {
            return;
        }
        listed.put(catalog.origin(), members.get());
        Map<DomainName, ZoneCopy> copies = new HashMap<>();
        for (DomainName zone : settings.zones()) {
            table.get(zone).ifPresent(copy -> copies.put(zone, copy));
        }
        Map<DomainName, DomainName> nodes = new HashMap<>();
        for (DomainName zone : settings.zones()) {
            listed.getOrDefault(zone, Map.of())
                    .forEach((member, node) -> {
                        if (!copies.containsKey(member)) {
                            boolean isSame = node.equals(memberNodes.get(member));
                            copies.put(
                                    member,
                                    table.get(member)
                                            .filter(copy -> isSame)
                                            .orElseGet(() -> copy(member)));
                            nodes.put(member, node);
                        }
                    });
        }
        memberNodes = nodes;
        table = ZoneTable.of(copies);
        copies.values().forEach(this::run);
        for (ZoneCopy copy : List.copyOf(running.keySet())) {
            if (!copies.containsValue(copy)) {
                stop(copy);
            }
        }
    }

    private void stop(ZoneCopy copy) {
        Running stopped = running.remove(copy);
        if (stopped != null) {
            stopped.thread().interrupt();
        }
    }

    private void run(ZoneCopy copy) {
        running.computeIfAbsent(
                copy,
                added -> {
                    var wake = new Semaphore(0);
                    return new Running(
                            Thread.ofVirtual()
                                    .name("dns-secondary")
                                    .start(() -> keepCurrent(added, wake)),
                            wake);
                });
    }

    /**
 * Returns true while the zone is still served. The refresh loop checks this because a transfer may swallow an interrupt.
 */
    private boolean isWanted(ZoneCopy copy) {
        return !isClosed && table.get(copy.origin()).filter(copy::equals).isPresent();
    }

    private void keepCurrent(ZoneCopy copy, Semaphore wake) {
        try {
            while (isWanted(copy)) {
                Duration pause = copy.refresh();
                long millis = pause.toMillis() + services.random().nextInt(JITTER);
                if (wake.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
                    wake.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
