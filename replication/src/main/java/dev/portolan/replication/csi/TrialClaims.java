package dev.portolan.replication.csi;

import com.google.common.collect.Maps;

import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.agent.ClaimMounts;
import dev.portolan.replication.agent.GroupClaims;
import dev.portolan.replication.agent.StorageSnapshots.Deadline;
import dev.portolan.replication.agent.TrialVolumes;
import dev.portolan.replication.csi.TemporaryObjects.Reference;
import dev.portolan.replication.node.HolderPod;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Mounts claims for trial restores with an idle pod. It never binds a claim of the application, and
 * creates a temporary one only if that gets a new volume, which is deleted with it.
 */
public final class TrialClaims implements TrialVolumes {
    private static final Bytes MAX_SIZE = Bytes.ofGibi(1);

    /** The kubelet releases the volumes after this time, even if the agent has died. */
    private static final Duration POD_LIFETIME = Duration.ofMinutes(5);

    private final SnapshotApi api;
    private final ClaimMounts mounts;
    private final HolderPod holder;

    /**
     * @param mounts the mounts of the trials' pods
     */
    public TrialClaims(SnapshotApi api, ClaimMounts mounts, HolderPod holder) {
        this.api = api;
        this.mounts = mounts;
        this.holder = holder;
    }

    @Override
    public Supplier<Map<String, Path>> mount(
            GroupName group, List<ClaimStorage> claims, Deadline deadline) {
        var objects = new TemporaryObjects(api, group, TemporaryObjects.Purpose.TRIAL);
        objects.findOwner();
        Map<String, Reference> chosen = new HashMap<>();
        Map<String, Optional<Reference>> temporaryByClass = new HashMap<>();
        for (ClaimStorage claim : claims) {
            deadline.check("the API server");
            ResourceKey key = objects.key(ResourceType.VOLUME_CLAIMS, claim.claim());
            api.get(key)
                    .filter(TrialClaims::isBound)
                    .map(real -> new Reference(key, real.uid()))
                    .or(() ->
                            temporaryByClass.computeIfAbsent(
                                    claim.storageClass(), _ -> provision(objects, claim)))
                    .ifPresent(reference -> chosen.put(claim.claim(), reference));
        }
        Map<String, String> names = Maps.transformValues(chosen, claim -> claim.key().name());
        Supplier<Map<String, Path>> mounted = () -> mounts.mounted(group.namespace(), names);
        if (!chosen.isEmpty()) {
            // Each read fails if a claim is being deleted, which the pod would hold up.
            Set<Reference> used = Set.copyOf(chosen.values());
            deadline.await(() ->
                    used.stream()
                            .filter(claim -> !isBound(objects.read(claim)))
                            .findFirst()
                            .map(claim -> claim.key() + " to be bound"));
            Reference pod = createHolder(objects, used);
            deadline.await(() -> {
                used.forEach(objects::read);
                return Optional.of(pod.key() + " to start")
                        .filter(_ -> mounted.get().size() < chosen.size());
            });
        }
        return mounted;
    }

    private static boolean isBound(Document claim) {
        return claim.text("status", "phase").equals("Bound");
    }

    private Optional<Reference> provision(TemporaryObjects objects, ClaimStorage claim) {
        long sizeBytes = Math.min(Bytes.parse(claim.size()).value(), MAX_SIZE.value());
        return storageClass(claim.storageClass())
                .filter(this::provisionsDisposableVolumes)
                .map(storageClass ->
                        objects.createClaim(
                                holder.node(),
                                spec -> {
                                    spec.put("storageClassName", storageClass.name());
                                    claim.accessModes().forEach(spec.putArray("accessModes")::add);
                                    spec.withObject("/resources/requests")
                                            .put("storage", Long.toString(sizeBytes));
                                }));
    }

    /**
     * Returns a class or, for an empty name, the newest default class, as Kubernetes chooses it.
     */
    private Optional<Document> storageClass(String name) {
        return api.list(ResourceType.STORAGE_CLASSES, Namespace.NONE, "").stream()
                .filter(each ->
                        name.isEmpty()
                                ? "true"
                                        .equals(
                                                each.annotations()
                                                        .get(
                                                                "storageclass.kubernetes.io/is-default-class"))
                                : each.name().equals(name))
                .max(Comparator.comparing(each -> each.createdAt().orElse(Instant.MIN)));
    }

    private boolean provisionsDisposableVolumes(Document storageClass) {
        if (storageClass.text("provisioner").equals("kubernetes.io/no-provisioner")
                || !storageClass.text("reclaimPolicy").equals("Delete")) {
            return false;
        }
        // The binder gives a claim any free volume of its class, unless it leaves that to the
        // scheduler.
        return storageClass.text("volumeBindingMode").equals("WaitForFirstConsumer")
                || api.list(ResourceType.VOLUMES, Namespace.NONE, "").stream()
                        .noneMatch(volume ->
                                volume.text("spec", "storageClassName").equals(storageClass.name())
                                        && !volume.has("spec", "claimRef"));
    }

    private Reference createHolder(TemporaryObjects objects, Set<Reference> claims) {
        List<String> names = claims.stream().map(claim -> claim.key().name()).toList();
        Document manifest = holder.manifest(new GroupClaims(objects.group(), names), _ -> false);
        return objects.create(
                ResourceType.PODS,
                "Pod",
                root -> {
                    root.setAll(manifest.mutableCopy());
                    root.withObject("/spec")
                            .put("terminationGracePeriodSeconds", 1)
                            .put("activeDeadlineSeconds", POD_LIFETIME.toSeconds());
                });
    }

    @Override
    public void cleanUp(GroupName group) {
        new TemporaryObjects(api, group, TemporaryObjects.Purpose.TRIAL).deleteAll();
    }
}
