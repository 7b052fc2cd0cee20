package dev.portolan.replication.csiaddons;

import static dev.portolan.replication.csiaddons.StorageKind.PersistentVolume;
import static dev.portolan.replication.csiaddons.StorageKind.PersistentVolumeClaim;
import static dev.portolan.replication.csiaddons.StorageKind.StorageClass;
import static dev.portolan.replication.csiaddons.StorageKind.VolumeAttachment;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.ReplicationException;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Describes the volumes of a namespace's claims on the primary, and binds claims to them on the
 * next one. A tenant chooses the claims, so a volume counts only if it refers back to its claim.
 */
public final class MirroredClaims {
    /** The Secret references of a PersistentVolume, by their StorageClass parameter. */
    private static final Map<String, String> SECRET_FIELDS =
            Map.of(
                    "controller-publish", "controllerPublishSecretRef",
                    "controller-expand", "controllerExpandSecretRef",
                    "node-stage", "nodeStageSecretRef",
                    "node-publish", "nodePublishSecretRef",
                    "node-expand", "nodeExpandSecretRef");

    private final StorageApi api;
    private final Namespace namespace;

    private final Function<MirrorRecord.Volume, Optional<String>> unusable;

    /**
     * @param unusable gives the reason why a volume cannot be handed over, to follow its name
     */
    public MirroredClaims(
            StorageApi api,
            Namespace namespace,
            Function<MirrorRecord.Volume, Optional<String>> unusable) {
        this.unusable = unusable;
        this.api = api;
        this.namespace = namespace;
    }

    /**
     * Describes a claim's volume, and gives it the reclaim policy Retain: once the primary has
     * moved, deleting this claim must not delete the storage's volume.
     *
     * @throws ReplicationException unless the claim is bound to a usable volume
     */
    public MirrorRecord.Volume retainAndDescribe(String claim) {
        Document volume =
                boundVolume(claim)
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "claim " + claim + " is not bound to a volume"));
        MirrorRecord.Volume described = describe(claim, volume);
        Optional<String> problem = problemOf(described);
        if (problem.isPresent()) {
            throw new ReplicationException(problem.get());
        }
        if (!volume.text("spec", "persistentVolumeReclaimPolicy").equals("Retain")) {
            api.save(
                    PersistentVolume,
                    volume.edit(root ->
                            root.withObject("/spec")
                                    .put("persistentVolumeReclaimPolicy", "Retain")));
        }
        return described;
    }

    private static MirrorRecord.Volume describe(String claim, Document volume) {
        Optional<String> path = volume.optionalText("spec", "hostPath", "path");
        return new MirrorRecord.Volume(
                claim,
                volume.name(),
                path.isPresent()
                        ? MirrorRecord.Volume.HOST_PATH
                        : volume.text("spec", "csi", "driver"),
                path.orElseGet(() -> volume.text("spec", "csi", "volumeHandle")),
                volume.text("spec", "capacity", "storage"),
                volume.text("spec", "volumeMode"),
                volume.text("spec", "csi", "fsType"),
                volume.textMap("spec", "csi", "volumeAttributes"),
                volume.at("spec", "accessModes")
                        .valueStream()
                        .anyMatch(mode -> mode.asText().equals("ReadWriteMany")));
    }

    private Optional<String> problemOf(MirrorRecord.Volume volume) {
        return unusable.apply(volume)
                .map(reason -> "the volume of claim " + volume.claim() + " " + reason);
    }

    /**
     * Deletes this member's claim of a volume that the peer has taken over, so that nothing here
     * can mount it by mistake. Leaves it unless the volume would outlive it.
     */
    public void release(MirrorRecord.Volume shared) {
        boundVolume(shared.claim())
                .filter(volume ->
                        isReservedFor(volume, shared)
                                && volume.text("spec", "persistentVolumeReclaimPolicy")
                                        .equals("Retain"))
                .flatMap(_ -> api.get(PersistentVolumeClaim, namespace, shared.claim()))
                .ifPresent(api::deleteClaim);
    }

    /** Returns true if a volume of the claims is attached to any node. */
    public boolean isAnyAttached(List<String> claims) {
        List<String> volumes =
                claims.stream()
                        .flatMap(claim -> boundVolume(claim).stream())
                        .map(Document::name)
                        .toList();
        return api.list(VolumeAttachment, "").stream()
                .map(attachment -> attachment.text("spec", "source", "persistentVolumeName"))
                .anyMatch(volumes::contains);
    }

    private Optional<Document> boundVolume(String name) {
        return api.get(PersistentVolumeClaim, namespace, name)
                .filter(claim -> claim.text("status", "phase").equals("Bound"))
                .flatMap(claim ->
                        api.get(PersistentVolume, Namespace.NONE, claim.text("spec", "volumeName"))
                                .filter(volume ->
                                        volume.text("spec", "claimRef", "uid")
                                                .equals(claim.uid())));
    }

    /** Returns the reason why {@link #bind} would fail, so that it shows before a disaster. */
    public Optional<String> obstacle(ClaimStorage template, MirrorRecord.Volume mirrored) {
        return problemOf(mirrored)
                .or(() -> classObstacle(template, mirrored))
                .or(() -> claimObstacle(template, mirrored));
    }

    /** The volume gets the Secrets of the class, which must not go to another driver. */
    private Optional<String> classObstacle(ClaimStorage template, MirrorRecord.Volume mirrored) {
        Optional<Document> found = storageClass(template);
        if (found.isEmpty()) {
            return Optional.of("the StorageClass of claim " + template.claim() + " does not exist");
        }
        return mirrored.driver().equals(MirrorRecord.Volume.HOST_PATH)
                        || found.get().text("provisioner").equals(mirrored.driver())
                ? Optional.empty()
                : Optional.of(
                        "the StorageClass of claim %s must have the provisioner %s"
                                .formatted(template.claim(), mirrored.driver()));
    }

    private Optional<String> claimObstacle(ClaimStorage template, MirrorRecord.Volume mirrored) {
        Optional<Document> existing = api.get(PersistentVolumeClaim, namespace, template.claim());
        if (existing.filter(claim -> claim.has("metadata", "deletionTimestamp")).isPresent()) {
            return Optional.of(
                    "claim %s is being deleted; if it has a secondary VolumeReplication, delete that"
                            .formatted(template.claim()));
        }
        if (existing.filter(claim -> !claim.text("spec", "volumeName").equals(mirrored.name()))
                .isPresent()) {
            return Optional.of(
                    "claim %s exists, but not for the primary's volume %s; delete it"
                            .formatted(template.claim(), mirrored.name()));
        }
        return api.get(PersistentVolume, Namespace.NONE, mirrored.name())
                .filter(volume -> !isReservedFor(volume, mirrored))
                .map(volume ->
                        "PersistentVolume %s exists, but for another volume or claim than %s"
                                .formatted(volume.name(), template.claim()));
    }

    private boolean isReservedFor(Document volume, MirrorRecord.Volume mirrored) {
        MirrorRecord.Volume found = describe(mirrored.claim(), volume);
        return found.driver().equals(mirrored.driver())
                && found.handle().equals(mirrored.handle())
                && volume.text("spec", "claimRef", "namespace").equals(namespace.name())
                && volume.text("spec", "claimRef", "name").equals(mirrored.claim());
    }

    /**
     * Creates the claim and then its PersistentVolume, which is reserved for that claim from the
     * start. Returns true once they are bound.
     *
     * @throws ReplicationException if there is an {@link #obstacle}
     */
    public boolean bind(ClaimStorage template, MirrorRecord.Volume mirrored) {
        Optional<String> obstacle = obstacle(template, mirrored);
        if (obstacle.isPresent()) {
            throw new ReplicationException(obstacle.get());
        }
        Document storageClass = storageClass(template).orElseThrow();
        Document claim =
                api.get(PersistentVolumeClaim, namespace, template.claim())
                        .orElseGet(() ->
                                api.save(
                                        PersistentVolumeClaim,
                                        newClaim(template, mirrored, storageClass)));
        Document volume =
                api.get(PersistentVolume, Namespace.NONE, mirrored.name())
                        .orElseGet(() -> newVolume(template, mirrored, storageClass));
        if (!volume.text("spec", "claimRef", "uid").equals(claim.uid())) {
            api.save(
                    PersistentVolume,
                    volume.edit(root ->
                            root.withObject("/spec")
                                    .putObject("claimRef")
                                    .put("namespace", namespace.name())
                                    .put("name", claim.name())
                                    .put("uid", claim.uid())));
        }
        return boundVolume(template.claim()).isPresent();
    }

    private Optional<Document> storageClass(ClaimStorage template) {
        return api.list(StorageClass, "").stream()
                .filter(found ->
                        template.storageClass().isEmpty()
                                ? isDefault(found)
                                : found.name().equals(template.storageClass()))
                .findFirst();
    }

    private static boolean isDefault(Document storageClass) {
        return "true"
                .equals(
                        storageClass
                                .annotations()
                                .get("storageclass.kubernetes.io/is-default-class"));
    }

    private Document newClaim(
            ClaimStorage template, MirrorRecord.Volume mirrored, Document storageClass) {
        return PersistentVolumeClaim.named(namespace, template.claim())
                .edit(root -> {
                    root.withObject("/metadata").set("labels", Json.tree(template.labels()));
                    ObjectNode spec = root.putObject("spec");
                    spec.put("volumeName", mirrored.name())
                            .put("volumeMode", mirrored.volumeMode())
                            .put("storageClassName", storageClass.name())
                            .set("accessModes", Json.array(template.accessModes()));
                    spec.withObject("/resources/requests").put("storage", template.size());
                });
    }

    /** Takes the Secrets and mount options from this member's class, as its provisioner would. */
    private Document newVolume(
            ClaimStorage template, MirrorRecord.Volume mirrored, Document storageClass) {
        return PersistentVolume.named(Namespace.NONE, mirrored.name())
                .edit(root -> {
                    ObjectNode spec = root.putObject("spec");
                    spec.put("persistentVolumeReclaimPolicy", "Retain")
                            .put("volumeMode", mirrored.volumeMode())
                            .put("storageClassName", storageClass.name())
                            .set("accessModes", Json.array(accessModes(template, mirrored)));
                    spec.putObject("capacity").put("storage", mirrored.capacity());
                    if (mirrored.driver().equals(MirrorRecord.Volume.HOST_PATH)) {
                        // The type keeps a node that lacks the mount from starting on an empty
                        // directory.
                        spec.putObject("hostPath")
                                .put("path", mirrored.handle())
                                .put("type", "Directory");
                        return;
                    }
                    spec.putArray("mountOptions").addAll(storageClass.items("mountOptions"));
                    ObjectNode csi = spec.putObject("csi");
                    csi.put("driver", mirrored.driver())
                            .put("volumeHandle", mirrored.handle())
                            .put("fsType", mirrored.fsType())
                            .set("volumeAttributes", Json.tree(mirrored.attributes()));
                    addSecrets(csi, storageClass, mirrored);
                });
    }

    private static List<String> accessModes(ClaimStorage template, MirrorRecord.Volume mirrored) {
        return Stream.concat(
                        template.accessModes().stream(),
                        Stream.of("ReadWriteMany").filter(_ -> mirrored.manyNodes()))
                .distinct()
                .toList();
    }

    private void addSecrets(ObjectNode csi, Document storageClass, MirrorRecord.Volume mirrored) {
        SECRET_FIELDS.forEach((use, field) -> {
            for (String part : List.of("name", "namespace")) {
                storageClass
                        .optionalText("parameters", "csi.storage.k8s.io/" + use + "-secret-" + part)
                        .or(() ->
                                storageClass.optionalText(
                                        "parameters", "csi.storage.k8s.io/secret-" + part))
                        .map(value ->
                                value.replace("${pv.name}", mirrored.name())
                                        .replace("${pvc.name}", mirrored.claim())
                                        .replace("${pvc.namespace}", namespace.name()))
                        .ifPresent(value -> csi.withObjectProperty(field).put(part, value));
            }
        });
    }
}
