package dev.portolan.replication.csi;

import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.SnapshotReport;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.ClaimMounts;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.StorageSnapshots;
import dev.portolan.replication.agent.StorageSnapshots.Deadline;
import dev.portolan.replication.csi.TemporaryObjects.Reference;
import dev.portolan.replication.node.HolderPod;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One CSI snapshot of a group. The snapshot is restored into temporary claims (clones), which an
 * idle pod mounts on this node. Not thread-safe.
 */
final class CsiRound implements StorageSnapshots.Round {
    private static final int MAX_ERROR_CHARS = 200;

    /** A claim of the application. The class is empty if only a group snapshot can take it. */
    record Volume(Document claim, String driver, String snapshotClass) {}

    private final TemporaryObjects objects;
    private final ClaimMounts mounts;
    private final HolderPod holder;
    private final List<Volume> volumes;
    private final Optional<String> groupClass;

    /** The group snapshot, or the snapshots in the order of the volumes. */
    private final List<Reference> requested = new ArrayList<>();

    /** The objects from which the content comes. None may be replaced until it has been read. */
    private final List<Reference> used = new ArrayList<>();

    private final Map<String, Reference> clonesByClaim = new LinkedHashMap<>();
    private final Map<String, Path> pathsByClaim = new HashMap<>();

    CsiRound(
            TemporaryObjects objects,
            ClaimMounts mounts,
            HolderPod holder,
            List<Volume> volumes,
            Optional<String> groupClass) {
        this.objects = objects;
        this.mounts = mounts;
        this.holder = holder;
        this.volumes = List.copyOf(volumes);
        this.groupClass = groupClass;
    }

    @Override
    public SnapshotReport.Source source() {
        return groupClass.isPresent()
                ? SnapshotReport.Source.VolumeGroupSnapshot
                : SnapshotReport.Source.VolumeSnapshot;
    }

    @Override
    public void prepare(Deadline deadline) {
        objects.findOwner();
        if (groupClass.isPresent()) {
            for (Volume volume : volumes) {
                deadline.check("the API server");
                objects.labelSource(volume.claim().name(), objects.labelValue());
            }
        }
    }

    @Override
    public void cut(Deadline deadline) {
        if (groupClass.isPresent()) {
            requested.add(createGroupSnapshot(groupClass.get()));
        } else {
            for (Volume volume : volumes) {
                deadline.check("the API server");
                requested.add(createSnapshot(volume));
            }
        }
        // The controller sets creationTime when CreateSnapshot returns, which the CSI
        // specification lets a driver do once the snapshot is cut. An upload may follow.
        for (Reference snapshot : requested) {
            await(deadline, snapshot, "cut", it -> it.has("status", "creationTime") || isReady(it));
        }
    }

    private Reference createGroupSnapshot(String className) {
        return objects.create(
                SnapshotApi.GROUP_SNAPSHOTS,
                "VolumeGroupSnapshot",
                root ->
                        root.putObject("spec")
                                .put("volumeGroupSnapshotClassName", className)
                                .withObject("/source/selector/matchLabels")
                                .put(TemporaryObjects.SOURCE_LABEL, objects.labelValue()));
    }

    private Reference createSnapshot(Volume volume) {
        return objects.create(
                ResourceType.VOLUME_SNAPSHOTS,
                "VolumeSnapshot",
                root ->
                        root.putObject("spec")
                                .put("volumeSnapshotClassName", volume.snapshotClass())
                                .putObject("source")
                                .put("persistentVolumeClaimName", volume.claim().name()));
    }

    @Override
    public Map<String, Path> mount(Deadline deadline) {
        List<Reference> snapshots = groupClass.isPresent() ? awaitMembers(deadline) : requested;
        used.addAll(snapshots);
        for (int i = 0; i < volumes.size(); i++) {
            await(deadline, snapshots.get(i), "ready", CsiRound::isReady);
            Document claim = volumes.get(i).claim();
            clonesByClaim.put(claim.name(), createClone(claim, objects.read(snapshots.get(i))));
        }
        used.addAll(clonesByClaim.values());
        List<String> blockClones = new ArrayList<>();
        for (Reference clone : clonesByClaim.values()) {
            await(deadline, clone, "bound", it -> it.text("status", "phase").equals("Bound"));
            Document bound = objects.read(clone);
            requireNewVolume(bound);
            if (bound.text("spec", "volumeMode").equals("Block")) {
                blockClones.add(bound.name());
            }
        }
        Reference pod = createHolder(blockClones);
        used.add(pod);
        for (String claim : clonesByClaim.keySet()) {
            await(deadline, pod, "started", _ -> mounted(claim).isPresent());
            mounted(claim).ifPresent(path -> pathsByClaim.put(claim, path));
        }
        confirm();
        return Map.copyOf(pathsByClaim);
    }

    /** Returns a group snapshot's VolumeSnapshots, in the order of the volumes. */
    private List<Reference> awaitMembers(Deadline deadline) {
        await(deadline, requested.getFirst(), "ready", CsiRound::isReady);
        List<Document> members = objects.membersOf(requested.getFirst());
        List<Reference> ordered = new ArrayList<>();
        for (Volume volume : volumes) {
            String claim = volume.claim().name();
            List<Document> found =
                    members.stream()
                            .filter(it ->
                                    it.text("spec", "source", "persistentVolumeClaimName")
                                            .equals(claim))
                            .toList();
            if (found.size() != 1) {
                throw new ReplicationException(
                        "%s has %d snapshots of claim %s, instead of one"
                                .formatted(requested.getFirst().key(), found.size(), claim));
            }
            ordered.add(
                    new Reference(
                            objects.key(ResourceType.VOLUME_SNAPSHOTS, found.getFirst().name()),
                            found.getFirst().uid()));
        }
        return ordered;
    }

    private Reference createClone(Document claim, Document snapshot) {
        long sizeBytes =
                Math.max(
                        bytes(claim, "status", "capacity", "storage"),
                        bytes(snapshot, "status", "restoreSize"));
        return objects.createClaim(
                holder.node(),
                spec -> {
                    spec.setAll(
                            claim.mutableCopy()
                                    .withObject("/spec")
                                    .retain("accessModes", "storageClassName", "volumeMode"));
                    spec.withObject("/resources/requests").put("storage", Long.toString(sizeBytes));
                    spec.putObject("dataSource")
                            .put("apiGroup", ResourceType.VOLUME_SNAPSHOTS.group())
                            .put("kind", "VolumeSnapshot")
                            .put("name", snapshot.name());
                });
    }

    private static long bytes(Document object, String... path) {
        return object.optionalText(path).map(size -> Bytes.parse(size).value()).orElse(0L);
    }

    /**
     * Refuses a volume that existed before its claim. A tenant can name one in a pending claim, and
     * it would not hold the snapshot.
     */
    private void requireNewVolume(Document clone) {
        Document volume =
                objects.require(
                        ResourceKey.of(ResourceType.VOLUMES, clone.text("spec", "volumeName")));
        Instant claimed = clone.createdAt().orElse(Instant.MAX);
        if (volume.annotations().containsKey("pv.kubernetes.io/bound-by-controller")
                || volume.createdAt().orElse(Instant.MIN).isBefore(claimed)) {
            throw new ReplicationException(
                    "claim %s is bound to volume %s, which was not provisioned for it"
                            .formatted(clone.name(), volume.name()));
        }
    }

    private Reference createHolder(List<String> blockClones) {
        List<String> clones = clonesByClaim.values().stream().map(it -> it.key().name()).toList();
        Document manifest =
                holder.manifest(new GroupClaims(objects.group(), clones), blockClones::contains);
        return objects.create(
                ResourceType.PODS, "Pod", root -> root.setAll(manifest.mutableCopy()));
    }

    @Override
    public void confirm() {
        // A volume that was unmounted meanwhile reads as an empty directory of the node.
        used.forEach(objects::read);
        for (String claim : clonesByClaim.keySet()) {
            if (mounted(claim).filter(path -> path.equals(pathsByClaim.get(claim))).isEmpty()) {
                throw new ReplicationException("the snapshot of claim " + claim + " was unmounted");
            }
        }
    }

    private Optional<Path> mounted(String claim) {
        return Optional.ofNullable(clonesByClaim.get(claim))
                .flatMap(clone -> mounts.directory(clone.key().namespace(), clone.key().name()));
    }

    /** Waits for a state. An error in the status is only quoted, because controllers retry. */
    private void await(
            Deadline deadline, Reference reference, String state, Predicate<Document> reached) {
        deadline.check(reference.key() + " to be " + state);
        deadline.await(() -> {
            Document object = objects.read(reference);
            if (reached.test(object)) {
                return Optional.empty();
            }
            String error = object.text("status", "error", "message");
            String excerpt = error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS));
            return Optional.of(
                    reference.key()
                            + " to be "
                            + state
                            + (error.isEmpty() ? "" : ": " + MessageText.printable(excerpt)));
        });
    }

    private static boolean isReady(Document snapshot) {
        return snapshot.at("status", "readyToUse").asBoolean();
    }
}
