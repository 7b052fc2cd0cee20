package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Zone;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A zone that is transferred from the first primary that responds, and maintained according to the
 * refresh, retry and expire timers of its SOA record (RFC 1035 §3.3.13). One thread refreshes; any
 * thread may read.
 */
final class SecondaryZone {
    static final Duration MIN_DELAY = Duration.ofSeconds(1);
    static final Duration MAX_INITIAL_BACKOFF = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(SecondaryZone.class);

    private final DomainName origin;
    private final List<PrimaryServer> primaries;
    private final InstantSource clock;
    private final Consumer<Zone> onNewVersion;
    private volatile Optional<LoadedZone> loaded = Optional.empty();
    private Duration initialBackoff = MIN_DELAY;

    /** A zone version, and the time at which a primary last confirmed it. */
    private record LoadedZone(Zone zone, Instant confirmedAt) {
        boolean isExpired(Instant now) {
            return now.isAfter(confirmedAt.plusSeconds(zone.timers().expire()));
        }
    }

    /**
     * Creates a zone that has no data yet.
     *
     * @param onNewVersion called with every new version
     */
    SecondaryZone(
            DomainName origin,
            List<PrimaryServer> primaries,
            InstantSource clock,
            Consumer<Zone> onNewVersion) {
        this.origin = origin;
        this.primaries = List.copyOf(primaries);
        this.clock = clock;
        this.onNewVersion = onNewVersion;
    }

    DomainName origin() {
        return origin;
    }

    /** Returns the zone, or empty if it has not been transferred yet or has expired. */
    Optional<Zone> zone() {
        Optional<LoadedZone> current = loaded;
        return current.isEmpty() || current.get().isExpired(clock.instant())
                ? Optional.empty()
                : Optional.of(current.get().zone());
    }

    /**
     * Transfers the zone if a primary has a newer serial.
     *
     * @return the delay until the next refresh
     */
    Duration refresh() {
        for (PrimaryServer primary : primaries) {
            try {
                Zone current = refreshFrom(primary);
                loaded = Optional.of(new LoadedZone(current, clock.instant()));
                return toDelay(current.timers().refresh());
            } catch (IOException | RuntimeException e) {
                log.warn(
                        "event=dns-zone-not-copied zone={} primary={} detail={}",
                        origin,
                        primary.address(),
                        e.toString());
            }
        }
        if (loaded.isPresent()) {
            return toDelay(loaded.get().zone().timers().retry());
        }
        Duration delay = initialBackoff;
        initialBackoff = initialBackoff.multipliedBy(2);
        if (initialBackoff.compareTo(MAX_INITIAL_BACKOFF) > 0) {
            initialBackoff = MAX_INITIAL_BACKOFF;
        }
        return delay;
    }

    private Zone refreshFrom(PrimaryServer primary) throws IOException {
        Optional<LoadedZone> previous = loaded;
        if (previous.isPresent()
                && !previous.get().zone().timers().isOlderThan(primary.querySerial(origin))) {
            return previous.get().zone();
        }
        Zone next = primary.transfer(origin, previous.map(LoadedZone::zone));
        log.info(
                "event=dns-zone-copied zone={} primary={} serial={} records={}",
                origin,
                primary.address(),
                next.timers().serial(),
                next.size());
        loaded = Optional.of(new LoadedZone(next, clock.instant()));
        onNewVersion.accept(next);
        return next;
    }

    private static Duration toDelay(long seconds) {
        return seconds < 1 ? MIN_DELAY : Duration.ofSeconds(seconds);
    }
}
