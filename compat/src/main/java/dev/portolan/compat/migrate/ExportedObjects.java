package dev.portolan.compat.migrate;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The fields that an object has only because it was exported with {@code kubectl get}. */
public final class ExportedObjects {
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";
    private static final List<String> SERVER_METADATA =
            List.of(
                    "uid",
                    "resourceVersion",
                    "generation",
                    "creationTimestamp",
                    "managedFields",
                    "selfLink");

    private ExportedObjects() {}

    /** Returns a plain object without the fields that a server has set. */
    public static Document clean(SourceField source) {
        source.skip();
        boolean exported = !source.object().uid().isEmpty();
        ObjectNode root = source.object().mutableCopy();
        root.remove("status");
        ObjectNode metadata = root.withObjectProperty("metadata").remove(SERVER_METADATA);
        if (metadata.get("annotations") instanceof ObjectNode annotations) {
            annotations.remove(LAST_APPLIED);
        }
        if (exported && metadata.remove("ownerReferences") != null) {
            source.get("metadata", "ownerReferences")
                    .changed(
                            "is left out, because the owner gets a new UID; if a"
                                    + " controller creates this object, do not apply it");
        }
        if (exported
                && source.object().kind().equals("Service")
                && root.get("spec") instanceof ObjectNode spec
                && !spec.path("clusterIP").asText("None").equals("None")) {
            spec.remove(List.of("clusterIP", "clusterIPs"));
            source.get("spec", "clusterIP")
                    .changed("is left out, so that each member allocates its own");
        }
        return Document.wrap(root);
    }

    /**
     * Marks as read the fields of a peer's object that say nothing about its intent: its type,
     * identity, status, and the bookkeeping of the server and the peer's controllers.
     */
    public static void skipEnvelope(SourceField source) {
        Stream.of("apiVersion", "kind", "status").forEach(name -> source.get(name).skip());
        Stream.concat(
                        SERVER_METADATA.stream(),
                        Stream.of(
                                "name",
                                "namespace",
                                "labels",
                                "annotations",
                                "finalizers",
                                "ownerReferences"))
                .forEach(name -> source.get("metadata", name).skip());
    }

    /** Reports the labels and annotations of a peer's object whose translation has none of them. */
    static void reportUnusedMetadata(SourceField source, Set<String> usedKeys) {
        for (String field : List.of("labels", "annotations")) {
            source.get("metadata", field)
                    .entries()
                    .forEach((key, value) -> {
                        if (!usedKeys.contains(key) && !key.equals(LAST_APPLIED)) {
                            value.changed(
                                    "is left out, because it is on the "
                                            + source.object().kind()
                                            + ", which members never see");
                        }
                    });
        }
    }

    /**
     * Returns the start of a native object with the name, namespace, labels and annotations of a
     * peer's object.
     */
    public static ObjectNode counterpart(SourceField manifest, String apiVersion, String kind) {
        Document source = manifest.object();
        ObjectNode root = ObjectSkeleton.of(apiVersion, kind, source.namespace(), source.name());
        ObjectNode metadata = root.withObjectProperty("metadata");
        for (String field : List.of("labels", "annotations")) {
            source.at("metadata", field)
                    .forEachEntry((key, value) -> {
                        if (!key.equals(LAST_APPLIED)) {
                            metadata.withObjectProperty(field).set(key, value);
                        }
                    });
        }
        return root;
    }
}
