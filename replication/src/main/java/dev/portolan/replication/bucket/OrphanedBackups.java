package dev.portolan.replication.bucket;

import dev.portolan.model.volume.S3Bucket;
import dev.portolan.model.volume.VolumeBackup;
import dev.portolan.replication.bucket.BackupRepository.Entry;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Chooses the backups of deleted applications that a location's {@code orphanRetention} ends. Pure.
 */
public final class OrphanedBackups {
    private OrphanedBackups() {}

    /**
     * Returns the folders of the groups that have been orphans for longer than the retention, and
     * whose locks have ended. Their newest backup must be as old on the server's clock, which the
     * newest upload to any folder shows, so a jump of this node's clock expires no recent one.
     *
     * @param backups of all folders
     */
    public static List<String> expired(
            List<VolumeBackup> orphans,
            Map<String, List<Entry>> backups,
            Duration retention,
            S3Bucket bucket,
            Instant now) {
        Instant serverTime = lastUpload(backups.values().stream().flatMap(List::stream));
        return orphans.stream()
                .filter(orphan ->
                        orphan.status()
                                .orphanedSince()
                                .filter(now.minus(retention)::isAfter)
                                .isPresent())
                .map(orphan -> BackupRepository.folderOf(orphan.status().group()))
                .filter(backups::containsKey)
                .filter(folder -> {
                    Instant last = lastUpload(backups.getOrDefault(folder, List.of()).stream());
                    return last.plus(retention).isBefore(serverTime)
                            && bucket.objectLock()
                                    .filter(lock -> lock.endFor(last).isAfter(now))
                                    .isEmpty();
                })
                .toList();
    }

    private static Instant lastUpload(Stream<Entry> backups) {
        return backups.map(backup -> backup.item().modified())
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }
}
