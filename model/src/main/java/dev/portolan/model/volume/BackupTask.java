package dev.portolan.model.volume;

import java.util.Optional;

/**
 * A primary's work with buckets, as a {@link VolumeGroup} assigns it.
 *
 * @param credentials the {@link BackupCredentials#digest} of the group's Secret in the member
 * @param rule absent if the primary only restores a backup
 */
public record BackupTask(String credentials, Optional<BackupRule> rule, Optional<Request> request) {
    /**
     * The wish of a RecoveryOperation.
     *
     * @param token differs for each operation
     * @param type {@code Backup} or {@code Verify}
     */
    public record Request(String token, RecoveryOperation.Type type) {}
}
