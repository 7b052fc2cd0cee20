package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DamagedGenerationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * A member's stored snapshots (generations) of one volume group, and whether the newest has been
 * verified against its digests. Updates require the lock of the {@link GroupAgent}; reads are safe
 * from any thread.
 */
final class LocalGenerations {
    private static final Logger LOG = LoggerFactory.getLogger(LocalGenerations.class);

    private final GenerationStore store;
    private Epoch cleanedUpEpoch = Epoch.NONE;
    private boolean checkDone;
    private volatile boolean verified;

    LocalGenerations(GenerationStore store) {
        this.store = store;
    }

    GenerationStore store() {
        return store;
    }

    Optional<GenerationManifest> newest() {
        return store.newest();
    }

    boolean isVerified() {
        return verified;
    }

    /**
     * Verifies the newest generation once after the start, and once after each failed restore. If
     * it is corrupt, it is quarantined, and the next one is verified.
     */
    void verifyOnce() {
        if (checkDone) {
            return;
        }
        checkDone = true;
        while (!verified && store.newest().isPresent()) {
            verified = isIntact(store, store.newest().orElseThrow());
        }
    }

    /**
     * Verifies a generation, and quarantines it if it is corrupt.
     *
     * @throws ReplicationException if it cannot be read, which says nothing about its content
     */
    static boolean isIntact(GenerationStore store, GenerationManifest manifest) {
        try {
            store.verify(manifest);
            return true;
        } catch (ReplicationException e) {
            if (!(e.getCause() instanceof DamagedGenerationException)) {
                throw e;
            }
            LOG.warn("event=generation-damaged reason=\"{}\"", e.getMessage());
            store.quarantine(manifest);
            return false;
        }
    }

    /**
     * Restores a generation. If that fails, the newest one that is left counts as verified only
     * after the next {@link #verifyOnce}.
     */
    void restore(GenerationManifest manifest, Map<String, Path> volumes) {
        verified = false;
        checkDone = false;
        store.restore(manifest, volumes);
    }

    /** Commits a generation whose digests were computed or checked during staging. */
    void commit(StagedGeneration staged) {
        staged.commit();
        verified = true;
    }

    /**
     * Deletes a former primary's generations that are newer than the one from which the current
     * primary started ({@code spec.promote}). They hold writes that the current primary lacks. Runs
     * once per epoch, that is, per grant of the primary role.
     */
    void dropDiverged(VolumeGroup.Spec spec) {
        if (!cleanedUpEpoch.equals(spec.epoch())) {
            dropDiverged(spec.epoch(), spec.promote().orElse(Generation.NONE));
        }
    }

    /**
     * Records that a generation was restored into the volumes, and deletes those that diverge from
     * it.
     */
    void markRestored(Epoch epoch, GenerationManifest manifest) {
        verified = true;
        dropDiverged(epoch, manifest.id().number());
    }

    private void dropDiverged(Epoch epoch, Generation floor) {
        store.dropDiverged(epoch, floor);
        cleanedUpEpoch = epoch;
    }
}
