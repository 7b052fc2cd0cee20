package dev.portolan.replication.bucket;

import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.BackupProblem;
import dev.portolan.replication.generation.ParallelTasks;

import java.io.IOException;
import java.util.Objects;

/** A failure of a bucket, or a fault in its content. */
public final class BucketException extends IOException {
    private final BackupProblem.Reason reason;

    public BucketException(BackupProblem.Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public BucketException(BackupProblem.Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public static BucketException damaged(String message) {
        return new BucketException(BackupProblem.Reason.BackupDamaged, message);
    }

    public boolean isDamage() {
        return reason == BackupProblem.Reason.BackupDamaged;
    }

    /** Returns true if the server has not answered, or not in time. */
    public boolean isOutage() {
        return reason == BackupProblem.Reason.BucketUnreachable
                || reason == BackupProblem.Reason.BucketSlow;
    }

    /**
     * Prunes if this failure of an upload may mean a lack of room, so that a lower retention helps.
     * Some servers do not say that they are full.
     *
     * @return this, with a failure of the pruning suppressed
     */
    public BucketException afterMakingRoom(ParallelTasks.Task prune) {
        if (reason == BackupProblem.Reason.BucketFull
                || reason == BackupProblem.Reason.BackupFailed) {
            try {
                prune.run();
            } catch (IOException e) {
                addSuppressed(e);
            }
        }
        return this;
    }

    /** Describes any failure of a backup for a status. */
    public static BackupProblem problemOf(Exception failure) {
        return new BackupProblem(
                failure instanceof BucketException known
                        ? known.reason
                        : BackupProblem.Reason.BackupFailed,
                MessageText.abbreviate(Objects.toString(failure.getMessage(), failure.toString())));
    }
}
