package dev.portolan.replication.csiaddons;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;

import java.util.List;
import java.util.Map;

/**
 * Everything that a member needs to take over mirrored volumes without their primary. The primary
 * sends it as the only content of a generation, whose time is that of the storage's copy. It names
 * no Secret.
 *
 * @param primary the member that wrote this record
 * @param cidrs the addresses from which that member reaches the storage
 * @param demoted whether that member had demoted the volumes, and the storage had copied its last
 *     write
 */
public record MirrorRecord(
        ClusterName primary, List<Volume> volumes, List<String> cidrs, boolean demoted) {
    public MirrorRecord {
        volumes = List.copyOf(volumes);
        cidrs = List.copyOf(cidrs);
    }

    /**
     * The part of a claim's PersistentVolume that is the same in both members.
     *
     * @param name the name of the PersistentVolume
     * @param driver the CSI driver, or {@link #HOST_PATH}
     * @param handle the CSI volume ID, or the path on the nodes
     * @param manyNodes whether the volume has the access mode ReadWriteMany
     */
    public record Volume(
            String claim,
            String name,
            String driver,
            String handle,
            String capacity,
            String volumeMode,
            String fsType,
            Map<String, String> attributes,
            boolean manyNodes) {
        /** No CSI driver can have this name. */
        public static final String HOST_PATH = "kubernetes.io/host-path";

        public Volume {
            attributes = ImmutableCopy.of(attributes);
        }
    }

    public List<String> handles() {
        return volumes.stream().map(Volume::handle).toList();
    }
}
