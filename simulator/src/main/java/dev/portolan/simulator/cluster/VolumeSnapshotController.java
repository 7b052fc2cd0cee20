package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;

/**
 * The simulated VolumeSnapshot controller: copies the claim's directory and sets {@code
 * readyToUse}. While the claim is not bound, the status shows an error. A finalizer keeps the
 * object until its copy is deleted.
 */
final class VolumeSnapshotController implements SimulatedController {
    private static final String FINALIZER =
            "snapshot.storage.kubernetes.io/volumesnapshot-bound-protection";

    @Override
    public void reconcileAll(ControllerPass pass) {
        for (StoredObject volumeSnapshot : pass.snapshot().list(ResourceType.VOLUME_SNAPSHOTS)) {
            if (ControllerWrites.isTerminating(volumeSnapshot)) {
                pass.effect(
                        new ControllerEffect.DeleteSnapshot(
                                volumeSnapshot.key().namespace(), volumeSnapshot.key().name()));
                ObjectFinalizers.remove(volumeSnapshot, FINALIZER, pass);
            } else if (!volumeSnapshot.content().at("status", "readyToUse").asBoolean()) {
                takeSnapshot(volumeSnapshot, pass);
            }
        }
    }

    private static void takeSnapshot(StoredObject volumeSnapshot, ControllerPass pass) {
        Namespace namespace = volumeSnapshot.key().namespace();
        String claim = volumeSnapshot.content().text("spec", "source", "persistentVolumeClaimName");
        Optional<StoredObject> source =
                pass.snapshot()
                        .get(ResourceType.VOLUME_CLAIMS, namespace, claim)
                        .filter(found -> found.content().text("status", "phase").equals("Bound"));
        if (source.isEmpty()) {
            pass.updateStatus(
                    volumeSnapshot,
                    status ->
                            status.put("readyToUse", false)
                                    .withObject("/error")
                                    .put(
                                            "message",
                                            "claim \""
                                                    + claim
                                                    + "\" does not exist or is not"
                                                    + " bound"));
            return;
        }
        pass.effect(
                new ControllerEffect.TakeSnapshot(namespace, claim, volumeSnapshot.key().name()));
        pass.update(
                volumeSnapshot,
                root -> {
                    ObjectFinalizers.add(root, FINALIZER);
                    ObjectNode status = root.withObject("/status");
                    status.remove("error");
                    status.put("readyToUse", true)
                            .put("creationTime", ControllerWrites.timestamp(pass.now()))
                            .put(
                                    "boundVolumeSnapshotContentName",
                                    "snapcontent-" + volumeSnapshot.content().uid())
                            .put(
                                    "restoreSize",
                                    source.get().content().text("status", "capacity", "storage"));
                });
    }
}
