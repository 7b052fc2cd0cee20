package dev.portolan.model.volume;

import dev.portolan.model.quantity.DurationParser;

import java.time.Instant;
import java.util.Optional;

/**
 * The part of a {@link ReplicationPolicy} that sends snapshots to a bucket.
 *
 * @param location the name of a {@link BackupLocation}
 * @param verifyInterval the time after which the newest backup is read back; never if absent
 */
public record BackupRule(
        String location, String interval, Retention retention, Optional<String> verifyInterval) {
    public BackupRule {
        if (location.isEmpty()) {
            throw new IllegalArgumentException("location must name a BackupLocation");
        }
        var schedule = new BackupSchedule(interval, retention);
        interval = schedule.interval();
        retention = schedule.retention();
        verifyInterval.ifPresent(text -> BackupSchedule.parseInterval("verifyInterval", text));
    }

    public BackupSchedule schedule() {
        return new BackupSchedule(interval, retention);
    }

    /** Returns true if the newest backup should be read back now. */
    public boolean isVerificationDue(Optional<Instant> last, Instant now) {
        return verifyInterval
                .map(DurationParser::parse)
                .filter(pause -> last.filter(time -> time.plus(pause).isAfter(now)).isEmpty())
                .isPresent();
    }
}
