package dev.portolan.model.volume;

import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The times at which backups are taken, and the ones that the bucket keeps.
 *
 * @param interval the time between backups
 * @param retention the backups that the bucket keeps
 */
public record BackupSchedule(
        @Defaulted @OpenApi(ref = "Duration") String interval,
        @Defaulted(eachField = true) Retention retention) {
    private static final Retention DEFAULT_RETENTION = new Retention(2, 24, 14);

    public BackupSchedule {
        interval = interval.isEmpty() ? "1h" : interval;
        var _ = parseInterval("interval", interval);
        retention = retention == null ? DEFAULT_RETENTION : retention;
    }

    /** Parses the time between two runs of something, which must be at least a second. */
    static Duration parseInterval(String field, String text) {
        Duration interval = DurationParser.parse(text);
        if (interval.toSeconds() < 1) {
            throw new IllegalArgumentException(field + " must be at least 1s, but is " + text);
        }
        return interval;
    }

    public Duration intervalDuration() {
        return DurationParser.parse(interval);
    }

    /**
     * Returns the start of the next period. Periods count from 1970, so the groups of an
     * application share them.
     */
    public Instant nextAfter(Instant time) {
        long millis = intervalDuration().toMillis();
        return Instant.ofEpochMilli((time.toEpochMilli() / millis + 1) * millis);
    }

    /**
     * Returns true unless the last backup is of the same period. One from the future does not count
     * either.
     */
    public boolean isDue(Optional<Instant> last, Instant now) {
        return !last.map(this::nextAfter).equals(Optional.of(nextAfter(now)));
    }
}
