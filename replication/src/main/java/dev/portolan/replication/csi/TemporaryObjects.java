package dev.portolan.replication.csi;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.node.HolderPod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Creates, reads and deletes the snapshots, claims and pod of a group's rounds or trial restores.
 * Not thread-safe.
 *
 * <p>They are in the tenant's namespace, so their names are random, and each read checks the UID
 * that the creation returned. The VolumeGroup owns them: when protection ends, the member's garbage
 * collector deletes them even if no agent runs.
 */
final class TemporaryObjects {
    /** The uses of temporary objects. Each cleans up only its own. */
    enum Purpose {
        SNAPSHOT("portolan-snapshot-", "portolan.dev/snapshot-of"),
        TRIAL(HolderPod.TRIAL_PREFIX, "portolan.dev/trial-of");

        private final String namePrefix;
        private final String label;

        Purpose(String namePrefix, String label) {
            this.namePrefix = namePrefix;
            this.label = label;
        }
    }

    /** The label by which a VolumeGroupSnapshot selects the application's claims. */
    static final String SOURCE_LABEL = "portolan.dev/snapshot-source";

    /** An object, as opposed to a later one of the same name. */
    record Reference(ResourceKey key, String uid) {}

    private final SnapshotApi api;
    private final GroupName group;
    private final Purpose purpose;
    private String ownerUid = "";

    TemporaryObjects(SnapshotApi api, GroupName group, Purpose purpose) {
        this.purpose = purpose;
        this.api = api;
        this.group = group;
    }

    GroupName group() {
        return group;
    }

    /** Returns the value of both labels. A group's name can be too long for one. */
    String labelValue() {
        return UUID.nameUUIDFromBytes(group.toString().getBytes(UTF_8)).toString();
    }

    /** Reads the VolumeGroup's UID. Call it before {@link #create}. */
    void findOwner() {
        ownerUid = require(key(ResourceType.VOLUME_GROUPS, VolumeGroup.objectName(group))).uid();
    }

    Reference create(ResourceType type, String kind, Consumer<ObjectNode> content) {
        ResourceKey key = key(type, purpose.namePrefix + UUID.randomUUID());
        ObjectNode root = Json.mapper().createObjectNode();
        content.accept(root.put("kind", kind));
        ObjectNode metadata = root.withObject("/metadata");
        metadata.put("name", key.name());
        metadata.withObject("/labels").put(purpose.label, labelValue());
        metadata.putArray("ownerReferences")
                .addObject()
                .put("apiVersion", ResourceType.INTERNAL_API_VERSION)
                .put("kind", VolumeGroup.KIND)
                .put("name", VolumeGroup.objectName(group))
                .put("uid", ownerUid);
        return new Reference(key, api.create(key, Document.wrap(root)).uid());
    }

    /** Creates a claim whose volume is provisioned for a node. */
    Reference createClaim(String node, Consumer<ObjectNode> spec) {
        return create(
                ResourceType.VOLUME_CLAIMS,
                "PersistentVolumeClaim",
                root -> {
                    // The holder bypasses the scheduler, which sets this for WaitForFirstConsumer.
                    root.withObject("/metadata/annotations")
                            .put("volume.kubernetes.io/selected-node", node);
                    spec.accept(root.putObject("spec"));
                });
    }

    /** Reads an object, and fails if it was deleted or replaced. */
    Document read(Reference reference) {
        return api.get(reference.key())
                .filter(found ->
                        found.uid().equals(reference.uid()) && !ObjectFields.isTerminating(found))
                .orElseThrow(() ->
                        new ReplicationException(reference.key() + " was deleted or replaced"));
    }

    Document require(ResourceKey key) {
        return api.get(key).orElseThrow(() -> new ReplicationException(key + " does not exist"));
    }

    /** Returns the VolumeSnapshots that the snapshot controller made for a group snapshot. */
    List<Document> membersOf(Reference groupSnapshot) {
        return api.list(ResourceType.VOLUME_SNAPSHOTS, namespace(), "").stream()
                .filter(snapshot ->
                        snapshot.at("metadata", "ownerReferences")
                                .findValuesAsText("uid")
                                .contains(groupSnapshot.uid()))
                .toList();
    }

    /** Sets or, with null, removes the label by which a group snapshot selects a claim. */
    void labelSource(String claim, @Nullable String value) {
        api.patch(
                key(ResourceType.VOLUME_CLAIMS, claim),
                Document.empty()
                        .edit(root ->
                                root.withObject("/metadata/labels").put(SOURCE_LABEL, value)));
    }

    /** Deletes the objects of all rounds or trials, and returns those that still existed. */
    List<String> deleteAll() {
        List<String> found = new ArrayList<>();
        deleteAll(ResourceType.PODS, found);
        deleteAll(ResourceType.VOLUME_CLAIMS, found);
        if (purpose == Purpose.SNAPSHOT) {
            deleteAll(ResourceType.VOLUME_SNAPSHOTS, found);
            deleteAll(SnapshotApi.GROUP_SNAPSHOTS, found);
            api.list(ResourceType.VOLUME_CLAIMS, namespace(), SOURCE_LABEL + "=" + labelValue())
                    .forEach(claim -> labelSource(claim.name(), null));
        }
        return found;
    }

    private void deleteAll(ResourceType type, List<String> found) {
        for (Document object : api.list(type, namespace(), purpose.label + "=" + labelValue())) {
            // The right to label an object must not become the right to delete it.
            if (object.name().startsWith(purpose.namePrefix)) {
                ResourceKey key = key(type, object.name());
                found.add(key.toString());
                if (!ObjectFields.isTerminating(object)) {
                    api.delete(key, object.uid());
                }
            }
        }
    }

    ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, namespace(), name);
    }

    private Namespace namespace() {
        return group.namespace();
    }
}
