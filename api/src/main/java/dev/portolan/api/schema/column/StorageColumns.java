package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.join;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

/** The computed table cells of PersistentVolumes, PersistentVolumeClaims and StorageClasses. */
final class StorageColumns {
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    private StorageColumns() {}

    static String phase(Document object) {
        return object.has("metadata", "deletionTimestamp")
                ? "Terminating"
                : object.text("status", "phase");
    }

    static String formatAccessModes(JsonNode modes) {
        return join(
                modes,
                mode ->
                        switch (mode.asText()) {
                            case "ReadWriteOnce" -> "RWO";
                            case "ReadOnlyMany" -> "ROX";
                            case "ReadWriteMany" -> "RWX";
                            case "ReadWriteOncePod" -> "RWOP";
                            default -> mode.asText();
                        });
    }

    static String claim(Document volume) {
        return volume.has("spec", "claimRef")
                ? volume.text("spec", "claimRef", "namespace")
                        + "/"
                        + volume.text("spec", "claimRef", "name")
                : "";
    }

    static String className(Document object) {
        boolean isDefault = "true".equals(object.annotations().get(DEFAULT_CLASS_ANNOTATION));
        return isDefault ? object.name() + " (default)" : object.name();
    }
}
