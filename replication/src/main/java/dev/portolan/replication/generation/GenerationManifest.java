package dev.portolan.replication.generation;

import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.RestorePoint;

import java.time.Instant;

/**
 * The summary of a snapshot generation's manifest. The entries stay in the manifest file, from
 * which a {@link ManifestReader} streams them.
 *
 * @param snapshotTime the time at which writes were paused, on the primary's wall clock
 * @param applicationConsistent true if the application flushed its state before the snapshot
 * @param pageCount the number of pages that are not all zeros; a small file has one
 * @param digest the SHA-256 of the manifest in hexadecimal, which identifies the whole content
 */
public record GenerationManifest(
        GroupName group,
        GenerationId id,
        Instant snapshotTime,
        boolean applicationConsistent,
        long pageCount,
        String digest) {
    public RestorePoint restorePoint() {
        return new RestorePoint(id.number(), snapshotTime);
    }
}
