package dev.portolan.model.volume;

import dev.portolan.model.resource.Document;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Instant;
import java.util.Optional;

/**
 * A primary's report on its {@link BackupTask}.
 *
 * @param credentials the digest of the credentials that the agent holds
 * @param last the snapshot time of the newest backup of this epoch
 * @param verified the time at which a backup was last read back without a fault
 * @param problem the failure of the last attempt
 * @param damage a damaged backup, until a later one has been read back
 * @param answer the result of the latest request
 * @param download the failure to fetch the backup that is being restored, whose name is the token
 */
@RecordBuilder
public record BackupStatus(
        String credentials,
        Optional<Instant> last,
        Optional<Instant> verified,
        Optional<BackupProblem> problem,
        Optional<Damage> damage,
        Optional<Answer> answer,
        Optional<Answer> download)
        implements BackupStatusBuilder.With {
    public static final BackupStatus NONE = Document.empty().read(BackupStatus.class);

    /**
     * A fault in a backup.
     *
     * @param backup the snapshot time of that backup
     */
    public record Damage(Instant backup, String message) {
        public BackupProblem toProblem() {
            return new BackupProblem(
                    BackupProblem.Reason.BackupDamaged,
                    "the backup of %s is damaged: %s; earlier backups may share that object, and the next one replaces it"
                            .formatted(backup, message));
        }
    }

    /**
     * The result of one piece of work.
     *
     * @param problem absent after a success
     */
    public record Answer(String token, Optional<BackupProblem> problem) {}

    /** Returns true if the newest backup is the damaged one. */
    public boolean lastIsDamaged() {
        return damage.isPresent() && damage.map(Damage::backup).equals(last);
    }
}
