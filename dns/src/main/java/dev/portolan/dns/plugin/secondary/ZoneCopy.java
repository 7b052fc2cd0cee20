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
 * A zone that is transferred from the first primary that responds, and maintained according to the refresh, retry and expire timers of its SOA record (RFC 1035 §3.3.13). One thread refreshes; any thread may read.
 */
final class ZoneCopy {
    static final Duration SHORTEST_PAUSE = Duration.ofSeconds(1);
    static final Duration LONGEST_FIRST_PAUSE = Duration.ofMinutes(1);

    private static final Logger log = LoggerFactory.getLogger(ZoneCopy.class);

    private final DomainName origin;
    private final List<Primary> primaries;
    private final InstantSource clock;
    private final Consumer<Zone> changed;
    private volatile Optional<Copied> copied = Optional.empty();
    private Duration firstPause = SHORTEST_PAUSE;

    /**
 * A zone version, and the time at which a primary last confirmed it.
 */
    private record Copied(Zone zone, Instant confirmed) {
        boolean isExpired(Instant now) {
            return now.isAfter(confirmed.plusSeconds(zone.timers().expire()));
        }
    }

    /**
 * Creates a zone that has no data yet.
 * @param changed called with every new version
 */
    ZoneCopy(
            DomainName origin,
            List<Primary> primaries,
            InstantSource clock,
            Consumer<Zone> changed) {
        this.origin = origin;
        this.primaries = List.copyOf(primaries);
        this.clock = clock;
        this.changed = changed;
    }

    DomainName origin() {
        return origin;
    }

    /**
 * Returns the zone, or empty if it has not been transferred yet or has expired.
 */
    Optional<Zone> zone() {
        Optional<Copied> now = copied;
        return now.isEmpty() || now.get().isExpired(clock.instant())
                ? Optional.empty()
                : Optional.of(now.get().zone());
    }

    /**
 * Transfers the zone if a primary has a newer serial.
 * @return the delay until the next refresh
 */
    Duration refresh() {
        for (Primary primary : primaries) {
            try {
                Zone current = refreshFrom(primary);
                copied = Optional.of(new Copied(current, clock.instant()));
                return pause(current.timers().refresh());
            } catch (IOException e) {
                log.warn(
                        "event=dns.zone.not-copied zone={} primary={} detail={}",
                        origin,
                        primary.address(),
                        e.toString());
            }
        }
        if (copied.isPresent()) {
            return pause(copied.get().zone().timers().retry());
        }
        Duration pause = firstPause;
        firstPause = firstPause.multipliedBy(2);
        if (firstPause.compareTo(LONGEST_FIRST_PAUSE) > 0) {
            firstPause = LONGEST_FIRST_PAUSE;
        }
        return pause;
    }

    private Zone refreshFrom(Primary primary) throws IOException {
        Optional<Copied> before = copied;
        if (before.isPresent()
                && !before.get().zone().timers().isOlderThan(primary.serial(origin))) {
            return before.get().zone();
        }
        Zone next = primary.transfer(origin, before.map(Copied::zone));
        log.info(
                "event=dns.zone.copied zone={} primary={} serial={} records={}",
                origin,
                primary.address(),
                next.timers().serial(),
                next.size());
        copied = Optional.of(new Copied(next, clock.instant()));
        changed.accept(next);
        return next;
    }

    private static Duration pause(long seconds) {
        return seconds < 1 ? SHORTEST_PAUSE : Duration.ofSeconds(seconds);
    }
}
