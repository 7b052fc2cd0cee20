package dev.portolan.replication.csiaddons;

import dev.portolan.model.volume.SharedStorage;

import java.util.Optional;
import java.util.function.Predicate;

/** Decides which volumes two members may mount in turn. */
public final class SharedVolumes {
    private SharedVolumes() {}

    /**
     * Returns the reason why a volume cannot be handed over, to follow the volume's name.
     *
     * @param isShared tells whether this node has a directory on a network file system
     */
    public static Optional<String> unusable(
            SharedStorage storage, MirrorRecord.Volume volume, Predicate<String> isShared) {
        if (!isMounted(storage, isShared)) {
            return Optional.of(
                    "cannot be shared, because this node has no working mount at "
                            + storage.hostPath().orElseThrow()
                            + "; move away what lies there on its own disk and mount the storage,"
                            + " or mount it again if it has evicted this node");
        }
        if (volume.driver().isEmpty()) {
            return Optional.of("is neither a CSI nor a hostPath volume");
        }
        if (!volume.driver().equals(MirrorRecord.Volume.HOST_PATH)) {
            // Killing the pods does not stop a node from writing its cache back to a block device.
            boolean isNetworkFileSystem =
                    volume.manyNodes() && !volume.volumeMode().equals("Block");
            return isNetworkFileSystem || storage.networkFenceClass().isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            "may be block storage, which two members would corrupt; use a"
                                    + " ReadWriteMany file system, or set"
                                    + " sharedStorage.networkFenceClass");
        }
        if (!storage.contains(volume.handle())) {
            return Optional.of(
                    "lies in " + volume.handle() + ", which is not below sharedStorage.hostPath");
        }
        return isShared.test(volume.handle())
                ? Optional.empty()
                : Optional.of(
                        "lies in "
                                + volume.handle()
                                + ", which this node lacks; mount the same storage on the nodes of"
                                + " both members");
    }

    /**
     * Returns false if a pod on this node would write to a local directory in the place of the
     * storage.
     */
    public static boolean isMounted(SharedStorage storage, Predicate<String> isShared) {
        return storage.hostPath().stream().allMatch(isShared);
    }
}
