package dev.portolan.model.volume;

import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.time.Instant;
import java.util.Optional;

/**
 * The part of a {@link ReplicationPolicy} that sends snapshots to a bucket.
 *
 * @param location the name of a BackupLocation
 * @param interval the time between backups. Each is the newest snapshot, so they are at least a
 *     third of the RPO apart
 * @param retention the backups that the bucket keeps
 * @param verifyInterval the time after which the primary reads the newest backup back. Never if
 *     absent
 */
public record BackupRule(
        @Required @OpenApi(minLength = 1, maxLength = 253) String location,
        @Defaulted @OpenApi(ref = "Duration") String interval,
        @Defaulted(eachField = true) Retention retention,
        @OpenApi(ref = "Duration") Optional<String> verifyInterval) {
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
