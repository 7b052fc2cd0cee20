package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
    private boolean startupCheckDone;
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
     * On the first call, verifies the newest generation left by an earlier process, and quarantines
     * it if it is corrupt.
     */
    void verifyOnce() {
        if (startupCheckDone) {
            return;
        }
        Optional<GenerationManifest> newest = store.newest();
        if (newest.isPresent() && !verified) {
            try {
                store.verify(newest.get());
                verified = true;
            } catch (ReplicationException e) {
                LOG.warn("event=generation-damaged reason=\"{}\"", e.getMessage());
                store.quarantine(newest.get());
            }
        }
        startupCheckDone = true;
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
