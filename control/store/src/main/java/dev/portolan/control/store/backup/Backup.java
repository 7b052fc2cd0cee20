package dev.portolan.control.store.backup;

import dev.portolan.control.store.encryption.SecretCipher;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.snapshot.SnapshotArchive;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RestoredState;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state of a control cluster at one log index, with metadata. The file uses the snapshot format
 * with the metadata before the state, so checksums cover every byte and truncation is detected.
 */
public record Backup(BackupMetadata metadata, FederationState state) {
    public Backup {
        if (!metadata.revision().equals(state.revision())
                || metadata.objectCount() != state.size()) {
            throw new IllegalArgumentException(
                    "the metadata has revision "
                            + metadata.revision()
                            + " with "
                            + metadata.objectCount()
                            + " objects, but the state has revision "
                            + state.revision()
                            + " with "
                            + state.size());
        }
    }

    /** Returns a backup of a state that has every write acknowledged before {@code takenAt}. */
    public static Backup complete(
            String cluster, Instant takenAt, LogIndex index, FederationState state) {
        var metadata =
                new BackupMetadata(
                        cluster, takenAt, true, index, index, state.revision(), state.size());
        return new Backup(metadata, state);
    }

    /**
     * Streams the backup to {@code target} on the calling thread, and leaves the stream open.
     *
     * @throws IOException if writing to {@code target} fails
     */
    public void write(OutputStream target) throws IOException {
        try {
            SnapshotArchive.write(
                    metadata.index(),
                    content -> {
                        metadata.write(content);
                        SnapshotCodec.write(RestoredState.withoutOldVersions(state), content);
                    },
                    target);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Returns the number of objects of each resource type, sorted by type name. */
    public Map<String, Integer> objectsByType() {
        Map<String, Integer> counts = new TreeMap<>();
        for (ResourceType type : state.types()) {
            counts.put(type.toString(), state.list(type, Namespace.NONE).size());
        }
        return counts;
    }

    /** Returns the sorted IDs of the encryption keys that a restore needs. */
    public List<String> encryptionKeys() {
        return SecretCipher.listSecrets(type -> state.list(type, Namespace.NONE)).stream()
                .flatMap(secret -> SecretCipher.keyOf(secret).stream())
                .distinct()
                .sorted()
                .toList();
    }
}
