package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.VolumeRequirement;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.StorageClassSpec;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The simulated dynamic provisioner: creates a directory and a PersistentVolume for each claim, and
 * binds them. A deleted claim stays while a pod runs with it. Then both are deleted too, unless the
 * reclaim policy is {@code Retain} or a VolumeGroup lists the claim. Publishes each class's free
 * capacity as a CSIStorageCapacity.
 */
final class VolumeController implements SimulatedController {
    static final ResourceType CAPACITIES =
            new ResourceType("storage.k8s.io", "csistoragecapacities");
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    private static final String PROTECTION = "kubernetes.io/pvc-protection";

    private final Map<String, StorageClassSpec> classes = new HashMap<>();
    private final VolumePaths paths;

    VolumeController(List<StorageClassSpec> classSpecs, VolumePaths paths) {
        classSpecs.forEach(classSpec -> classes.put(classSpec.name(), classSpec));
        this.paths = paths;
    }

    @Override
    public void reconcileAll(ControllerPass pass) {
        Map<String, Bytes> freeByClass = freeCapacity(pass.snapshot());
        for (StoredObject claim : pass.snapshot().list(ResourceType.VOLUME_CLAIMS)) {
            if (!claim.content().text("status", "phase").equals("Bound")
                    && !ControllerWrites.isTerminating(claim)) {
                provision(claim, freeByClass, pass);
            } else if (ControllerWrites.isTerminating(claim) && !isInUse(claim, pass.snapshot())) {
                ObjectFinalizers.remove(claim, PROTECTION, pass);
            }
        }
        for (StoredObject volume : pass.snapshot().list(ResourceType.VOLUMES)) {
            reclaim(volume, pass);
        }
        freeByClass.forEach((name, bytes) ->
                pass.snapshot()
                        .get(CAPACITIES, Namespace.of("kube-system"), "simulated-" + name)
                        .ifPresent(capacity ->
                                pass.update(
                                        capacity, root -> root.put("capacity", bytes.toString()))));
    }

    private static boolean isInUse(StoredObject claim, ControllerSnapshot snapshot) {
        return snapshot.listInNamespace(ResourceType.PODS, claim.key().namespace()).stream()
                .anyMatch(pod ->
                        PodFields.isRunning(pod)
                                && PodFields.claimsByVolume(pod).containsValue(claim.key().name()));
    }

    private Map<String, Bytes> freeCapacity(ControllerSnapshot snapshot) {
        Map<String, Bytes> freeByClass = new HashMap<>();
        classes.forEach((name, classSpec) -> freeByClass.put(name, classSpec.capacity()));
        for (StoredObject volume : snapshot.list(ResourceType.VOLUMES)) {
            Bytes size =
                    volume.content()
                            .optionalText("spec", "capacity", "storage")
                            .map(Bytes::parse)
                            .orElse(Bytes.ZERO);
            freeByClass.computeIfPresent(
                    volume.content().text("spec", "storageClassName"),
                    (name, remaining) -> new Bytes(remaining.value() - size.value()));
        }
        return freeByClass;
    }

    private void provision(
            StoredObject claim, Map<String, Bytes> freeByClass, ControllerPass pass) {
        Optional<StoredObject> storageClass = storageClass(claim, pass.snapshot());
        String requested = claim.content().text("spec", "resources", "requests", "storage");
        Bytes size = requested.isEmpty() ? Bytes.ZERO : Bytes.parse(requested);
        String className = storageClass.map(found -> found.key().name()).orElse("");
        boolean fits =
                storageClass.isPresent()
                        && freeByClass.getOrDefault(className, size).compareTo(size) >= 0
                        && sourceIsReady(claim, pass.snapshot());
        if (!fits) {
            pass.updateStatus(claim, status -> status.put("phase", "Pending"));
            return;
        }
        freeByClass.computeIfPresent(
                className, (name, remaining) -> new Bytes(remaining.value() - size.value()));
        Namespace namespace = claim.key().namespace();
        String claimName = claim.key().name();
        Optional<String> source = sourceSnapshot(claim);
        pass.effect(
                source.isPresent()
                        ? new ControllerEffect.RestoreSnapshot(namespace, source.get(), claimName)
                        : new ControllerEffect.CreateVolume(namespace, claimName));
        String volume = "pvc-" + claim.content().uid();
        if (pass.snapshot().get(ResourceType.VOLUMES, Namespace.NONE, volume).isEmpty()) {
            createVolume(claim, volume, storageClass.get(), pass);
        }
        pass.update(claim, root -> bind(root, volume, className));
    }

    private static Optional<StoredObject> storageClass(
            StoredObject claim, ControllerSnapshot snapshot) {
        Optional<String> requestedClass = VolumeRequirement.storageClass(claim.content().node());
        return snapshot.list(ResourceType.STORAGE_CLASSES).stream()
                .filter(found ->
                        requestedClass
                                .map(found.key().name()::equals)
                                .orElseGet(() ->
                                        "true"
                                                .equals(
                                                        found.content()
                                                                .annotations()
                                                                .get(DEFAULT_CLASS_ANNOTATION))))
                .findFirst();
    }

    /** Returns the name of the VolumeSnapshot in a claim's {@code dataSource}, if any. */
    private static Optional<String> sourceSnapshot(StoredObject claim) {
        return claim.content().text("spec", "dataSource", "kind").equals("VolumeSnapshot")
                ? claim.content().optionalText("spec", "dataSource", "name")
                : Optional.empty();
    }

    private static boolean sourceIsReady(StoredObject claim, ControllerSnapshot snapshot) {
        return sourceSnapshot(claim)
                .map(name ->
                        snapshot.get(ResourceType.VOLUME_SNAPSHOTS, claim.key().namespace(), name)
                                .map(found ->
                                        found.content().at("status", "readyToUse").asBoolean())
                                .orElse(false))
                .orElse(true);
    }

    private void createVolume(
            StoredObject claim, String name, StoredObject storageClass, ControllerPass pass) {
        ObjectNode volume =
                ControllerWrites.newObject(
                        "v1", "PersistentVolume", Namespace.NONE, name, pass.now());
        ObjectNode spec = volume.putObject("spec");
        spec.set("capacity", claim.content().at("spec", "resources", "requests").deepCopy());
        spec.set("accessModes", claim.content().at("spec", "accessModes").deepCopy());
        String reclaimPolicy = storageClass.content().text("reclaimPolicy");
        spec.put(
                "persistentVolumeReclaimPolicy",
                reclaimPolicy.isEmpty() ? "Delete" : reclaimPolicy);
        spec.put("storageClassName", storageClass.key().name());
        spec.put("volumeMode", "Filesystem");
        spec.putObject("claimRef")
                .put("apiVersion", "v1")
                .put("kind", "PersistentVolumeClaim")
                .put("namespace", claim.key().namespace().name())
                .put("name", claim.key().name())
                .put("uid", claim.content().uid());
        spec.putObject("csi")
                .put("driver", storageClass.content().text("provisioner"))
                .put(
                        "volumeHandle",
                        paths.claim(claim.key().namespace(), claim.key().name()).toString());
        volume.putObject("status").put("phase", "Bound");
        pass.create(ResourceType.VOLUMES, volume);
    }

    private static void bind(ObjectNode root, String volume, String className) {
        ObjectFinalizers.add(root, PROTECTION);
        ObjectNode spec = root.withObject("/spec");
        spec.put("volumeName", volume).put("storageClassName", className);
        ObjectNode status = root.withObject("/status").put("phase", "Bound");
        status.set("accessModes", spec.path("accessModes").deepCopy());
        status.set("capacity", spec.path("resources").path("requests").deepCopy());
    }

    private static void reclaim(StoredObject volume, ControllerPass pass) {
        Namespace namespace = Namespace.of(volume.content().text("spec", "claimRef", "namespace"));
        String claim = volume.content().text("spec", "claimRef", "name");
        boolean claimed =
                pass.snapshot()
                        .get(ResourceType.VOLUME_CLAIMS, namespace, claim)
                        .filter(found ->
                                found.content()
                                        .uid()
                                        .equals(volume.content().text("spec", "claimRef", "uid")))
                        .isPresent();
        if (claimed || claim.isEmpty()) {
            return;
        }
        String policy = volume.content().text("spec", "persistentVolumeReclaimPolicy");
        if (policy.equals("Delete") && !isProtected(namespace, claim, pass.snapshot())) {
            if (pass.snapshot().get(ResourceType.VOLUME_CLAIMS, namespace, claim).isEmpty()) {
                pass.effect(new ControllerEffect.DeleteVolume(namespace, claim));
            }
            pass.remove(volume);
        } else {
            pass.updateStatus(volume, status -> status.put("phase", "Released"));
        }
    }

    /**
     * Returns true if a VolumeGroup lists the claim, which means that Portolan replicates its data
     * to or from another member.
     */
    private static boolean isProtected(
            Namespace namespace, String claim, ControllerSnapshot snapshot) {
        return snapshot.listInNamespace(ResourceType.VOLUME_GROUPS, namespace).stream()
                .flatMap(group -> group.content().items("spec", "claims").stream())
                .anyMatch(name -> name.asText().equals(claim));
    }
}
