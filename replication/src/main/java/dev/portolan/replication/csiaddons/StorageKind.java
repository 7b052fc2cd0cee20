package dev.portolan.replication.csiaddons;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.Locale;

/** The kinds of objects that the {@link StorageApi} reads and writes. */
public enum StorageKind {
    PersistentVolume("", "v1"),
    PersistentVolumeClaim("", "v1"),
    StorageClass("storage.k8s.io", "v1"),
    VolumeAttachment("storage.k8s.io", "v1"),
    VolumeReplication("replication.storage.openshift.io", "v1alpha1"),
    VolumeReplicationClass("replication.storage.openshift.io", "v1alpha1"),
    NetworkFence("csiaddons.openshift.io", "v1alpha1"),
    NetworkFenceClass("csiaddons.openshift.io", "v1alpha1"),
    CSIAddonsNode("csiaddons.openshift.io", "v1alpha1");

    private final String group;
    private final String version;

    StorageKind(String group, String version) {
        this.group = group;
        this.version = version;
    }

    public ResourceType type() {
        String singular = name().toLowerCase(Locale.ROOT);
        return new ResourceType(group, singular + (singular.endsWith("s") ? "es" : "s"));
    }

    public String version() {
        return version;
    }

    /** Returns an object of this kind that has only a name. */
    Document named(Namespace namespace, String name) {
        String apiVersion = group.isEmpty() ? version : group + "/" + version;
        return Document.wrap(ObjectSkeleton.of(apiVersion, name(), namespace, name));
    }
}
