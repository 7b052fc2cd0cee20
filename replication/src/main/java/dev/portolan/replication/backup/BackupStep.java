package dev.portolan.replication.backup;

import dev.portolan.model.volume.BackupRule;
import dev.portolan.model.volume.BackupStatus;
import dev.portolan.model.volume.RecoveryOperation;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The next piece of a primary's work on its backups. */
public enum BackupStep {
    NONE,
    /** Waits for a snapshot that is newer than a request, or than a damaged backup. */
    AWAIT_SNAPSHOT,
    BACK_UP,
    VERIFY;

    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(5);

    /**
     * Decides the step. Pure.
     *
     * @param snapshot the time of the epoch's newest snapshot
     * @param request the request that has no answer yet
     * @param requestedAt the time at which the agent first saw it
     */
    public static BackupStep next(
            BackupRule rule,
            BackupStatus report,
            Optional<Instant> snapshot,
            Optional<RecoveryOperation.Type> request,
            Instant requestedAt,
            Instant now) {
        if (snapshot.isEmpty()) {
            return NONE;
        }
        boolean isNew = !snapshot.equals(report.last());
        if (request.equals(Optional.of(RecoveryOperation.Type.Backup))) {
            return isNew && !snapshot.get().isBefore(requestedAt) ? BACK_UP : AWAIT_SNAPSHOT;
        }
        if (report.last().isEmpty() || report.lastIsDamaged()) {
            return isNew ? BACK_UP : AWAIT_SNAPSHOT;
        }
        boolean isDue = rule.schedule().isDue(report.last(), snapshot.get());
        boolean verifies =
                report.damage().isPresent() || rule.isVerificationDue(report.verified(), now);
        // A verification that keeps failing must not keep the backups from running.
        if (request.isPresent() || (verifies && !(isDue && report.problem().isPresent()))) {
            return VERIFY;
        }
        return isDue ? BACK_UP : NONE;
    }

    /**
     * Returns true if a primary without other work must look for its last backup.
     *
     * @param uploadRefused true if the server has refused the last upload. That stays reported,
     *     because only an upload shows its end.
     * @param listedAt the time at which the primary last looked
     */
    public static boolean needsCheck(
            BackupStatus report, boolean uploadRefused, Instant listedAt, Instant now) {
        return report.last().isPresent()
                && (report.problem().isPresent()
                        ? !uploadRefused
                        : Duration.between(listedAt, now).abs().compareTo(CHECK_INTERVAL) >= 0);
    }
}
