package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.Manifest;
import dev.portolan.replication.generation.StagedGeneration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/**
 * A member's stored snapshot generations of one volume group, and whether the newest has been verified. Updates require the lock of the {@link GroupAgent}; reads are safe from any thread.
 */
final class Holdings {
    private static final Logger LOG = LoggerFactory.getLogger(Holdings.class);

    private final GenerationStore store;
    private Epoch droppedFor = Epoch.NONE;
    private boolean checked;
    private volatile boolean verified;

    Holdings(GenerationStore store) {
        this.store = store;
    }

    GenerationStore store() {
        return store;
    }

    Optional<Manifest> newest() {
        return store.newest();
    }

    boolean isVerified() {
        return verified;
    }

    /**
 * On the first call, verifies the newest generation left by an earlier process, and quarantines it if it is corrupt.
 */
    void check() {
        if (checked) {
            return;
        }
        Optional<Manifest> newest = store.newest();
        if (newest.isPresent() && !verified) {
            try {
                store.verify(newest.get());
                verified = true;
            } catch (ReplicationException e) {
                LOG.warn("event=generation-damaged reason=\"{}\"", e.getMessage());
                store.dropDamaged(newest.get());
            }
        }
        checked = true;
    }

    /**
 * Commits a generation whose digests were computed or checked during staging.
 */
    void keep(StagedGeneration staged) {
        staged.commit();
        verified = true;
    }

    /**
 * Deletes the generations that are not part of the spec's history, once per epoch.
 */
    void dropBeyond(VolumeGroup.Spec order) {
        if (!droppedFor.equals(order.epoch())) {
            dropBeyond(order.epoch(), order.promote().orElse(Generation.NONE));
        }
    }

    /**
 * Records that a generation was restored into the volumes, and deletes those that diverge from it.
 */
    void installed(Epoch epoch, Manifest manifest) {
        verified = true;
        dropBeyond(epoch, manifest.id().number());
    }

    private void dropBeyond(Epoch epoch, Generation floor) {
        store.dropBeyond(epoch, floor);
        droppedFor = epoch;
    }
}
