package dev.portolan.replication.bucket;

import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Retention;

import java.time.Instant;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Chooses the backups that a bucket keeps. Pure. */
final class BackupRetention {
    /** The facts about one backup. */
    record Backup(RestorePoint point, long epoch, long size, Optional<Instant> lockedUntil) {}

    private BackupRetention() {}

    /**
     * Returns the positions to keep: those that the rules select, those that are locked, and for
     * the grace period the last one before a break. Otherwise the backups of an application that
     * has started on empty volumes would displace its data.
     *
     * @param backups newest first
     */
    static BitSet select(List<Backup> backups, Retention rules, Instant now) {
        BitSet kept = rules.select(backups.stream().map(backup -> backup.point().time()).toList());
        for (int i = 0; i < backups.size(); i++) {
            if (backups.get(i).lockedUntil().filter(now::isBefore).isPresent()) {
                kept.set(i);
            }
            // The successor stays too, because its time starts the grace period.
            if (i > 0
                    && isBreak(backups.get(i), backups.get(i - 1))
                    && backups.get(i - 1).point().time().plus(rules.graceDuration()).isAfter(now)) {
                kept.set(i - 1, i + 1);
            }
        }
        return kept;
    }

    private static boolean isBreak(Backup before, Backup after) {
        return after.epoch() != before.epoch()
                || after.point().generation().compareTo(before.point().generation()) < 0
                || after.size() < before.size() / 2;
    }
}
