package dev.portolan.replication.csi;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.agent.ClaimMounts;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.StorageSnapshots;
import dev.portolan.replication.node.HolderPod;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Snapshots a group's claims with VolumeSnapshots or one VolumeGroupSnapshot. A claim's driver is
 * the provisioner of its StorageClass, because that provisioner must restore the snapshot.
 */
public final class CsiSnapshots implements StorageSnapshots {
    /** Each claim costs requests during the pause, and a volume attachment on the node. */
    private static final int MAX_CLAIMS = 16;

    private final SnapshotApi api;
    private final ClaimMounts mounts;
    private final HolderPod holder;

    public CsiSnapshots(SnapshotApi api, ClaimMounts mounts, HolderPod holder) {
        this.api = api;
        this.mounts = mounts;
        this.holder = holder;
    }

    @Override
    public Offer offer(GroupClaims group) {
        if (group.claims().isEmpty() || group.claims().size() > MAX_CLAIMS) {
            return new Unavailable("CSI snapshots need a group of 1 to " + MAX_CLAIMS + " claims");
        }
        Namespace namespace = group.name().namespace();
        List<Document> classes = api.list(SnapshotApi.SNAPSHOT_CLASSES, Namespace.NONE, "");
        List<CsiRound.Volume> volumes = new ArrayList<>();
        for (String name : group.claims()) {
            Optional<Document> claim =
                    mounts.directory(namespace, name)
                            .flatMap(_ ->
                                    api.get(
                                            new ResourceKey(
                                                    ResourceType.VOLUME_CLAIMS, namespace, name)));
            if (claim.isEmpty()) {
                return new Unavailable("claim " + name + " is not mounted by any pod");
            }
            Optional<Document> storageClass =
                    Optional.of(claim.get().text("spec", "storageClassName"))
                            .filter(text -> !text.isEmpty())
                            .flatMap(text ->
                                    api.get(ResourceKey.of(ResourceType.STORAGE_CLASSES, text)));
            if (storageClass.isEmpty()) {
                return new Unavailable("claim " + name + " has no StorageClass");
            }
            if (!storageClass.get().text("reclaimPolicy").equals("Delete")) {
                return new Unavailable(
                        "StorageClass %s needs the reclaimPolicy Delete, or each snapshot would leave a volume behind"
                                .formatted(storageClass.get().name()));
            }
            String driver = storageClass.get().text("provisioner");
            volumes.add(
                    new CsiRound.Volume(
                            claim.get(), driver, choose(classes, driver, "snapshot").orElse("")));
        }
        Optional<String> groupClass = groupClass(volumes);
        for (CsiRound.Volume volume : volumes) {
            if (groupClass.isEmpty() && volume.snapshotClass().isEmpty()) {
                return new Unavailable(
                        "driver %s needs a VolumeSnapshotClass with the deletionPolicy Delete; of several, exactly one must be the default"
                                .formatted(volume.driver()));
            }
        }
        return new CsiRound(temporaryObjects(group), mounts, holder, volumes, groupClass);
    }

    private Optional<String> groupClass(List<CsiRound.Volume> volumes) {
        if (volumes.size() == 1
                || volumes.stream().map(CsiRound.Volume::driver).distinct().count() > 1) {
            return Optional.empty();
        }
        return choose(
                api.list(SnapshotApi.GROUP_SNAPSHOT_CLASSES, Namespace.NONE, ""),
                volumes.getFirst().driver(),
                "groupsnapshot");
    }

    /** Returns a driver's only class that deletes its snapshots, or the default among several. */
    private static Optional<String> choose(List<Document> classes, String driver, String prefix) {
        List<Document> usable =
                classes.stream()
                        .filter(each -> each.text("driver").equals(driver))
                        .filter(each -> each.text("deletionPolicy").equals("Delete"))
                        .toList();
        String isDefault = prefix + ".storage.kubernetes.io/is-default-class";
        List<Document> chosen =
                usable.stream()
                        .filter(each ->
                                usable.size() == 1
                                        || "true".equals(each.annotations().get(isDefault)))
                        .toList();
        return chosen.size() == 1 ? Optional.of(chosen.getFirst().name()) : Optional.empty();
    }

    @Override
    public List<String> cleanUp(GroupClaims group) {
        return temporaryObjects(group).deleteAll();
    }

    private TemporaryObjects temporaryObjects(GroupClaims group) {
        return new TemporaryObjects(api, group.name(), TemporaryObjects.Purpose.SNAPSHOT);
    }
}
