package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.AGE;
import static dev.portolan.api.schema.column.TableCells.NAME;
import static dev.portolan.api.schema.column.TableCells.join;
import static dev.portolan.api.schema.column.TableCells.text;
import static dev.portolan.api.schema.column.TableCells.wide;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.resource.Document;

import java.util.List;

/** The printer columns of PersistentVolumes, PersistentVolumeClaims and StorageClasses. */
public final class StorageColumns {
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    private StorageColumns() {}

    public static List<PrinterColumn> claims() {
        return List.of(
                NAME,
                text("Status", "Phase of the claim.", StorageColumns::phase),
                text("Volume", "Name of the bound volume.", o -> o.text("spec", "volumeName")),
                text(
                        "Capacity",
                        "Capacity of the bound volume.",
                        o -> o.text("status", "capacity", "storage")),
                text(
                        "Access Modes",
                        "Access modes of the bound volume.",
                        o -> formatAccessModes(o.at("status", "accessModes"))),
                text(
                        "StorageClass",
                        "Requested StorageClass.",
                        o -> o.text("spec", "storageClassName")),
                text(
                        "VolumeAttributesClass",
                        "Requested VolumeAttributesClass.",
                        o -> orUnset(o.text("spec", "volumeAttributesClassName"))),
                AGE,
                wide("VolumeMode", "Filesystem or Block.", o -> o.text("spec", "volumeMode")));
    }

    public static List<PrinterColumn> volumes() {
        return List.of(
                NAME,
                text(
                        "Capacity",
                        "Capacity of the volume.",
                        o -> o.text("spec", "capacity", "storage")),
                text(
                        "Access Modes",
                        "Access modes of the volume.",
                        o -> formatAccessModes(o.at("spec", "accessModes"))),
                text(
                        "Reclaim Policy",
                        "Action taken when the volume is released.",
                        o -> o.text("spec", "persistentVolumeReclaimPolicy")),
                text("Status", "Phase of the volume.", StorageColumns::phase),
                text("Claim", "Name of the bound claim.", StorageColumns::claim),
                text(
                        "StorageClass",
                        "StorageClass of the volume.",
                        o -> o.text("spec", "storageClassName")),
                text(
                        "VolumeAttributesClass",
                        "VolumeAttributesClass of the volume.",
                        o -> orUnset(o.text("spec", "volumeAttributesClassName"))),
                text("Reason", "Reason for a failure.", o -> o.text("status", "reason")),
                AGE,
                wide("VolumeMode", "Filesystem or Block.", o -> o.text("spec", "volumeMode")));
    }

    public static List<PrinterColumn> storageClasses() {
        return List.of(
                new PrinterColumn(
                        "Name",
                        "string",
                        "name",
                        0,
                        "Name of the class, marked if it is the default.",
                        (object, now) -> TextNode.valueOf(className(object))),
                text(
                        "Provisioner",
                        "Provisioner that creates the volumes.",
                        o -> o.text("provisioner")),
                text(
                        "ReclaimPolicy",
                        "Action taken when a volume is released.",
                        o -> o.optionalText("reclaimPolicy").orElse("Delete")),
                text(
                        "VolumeBindingMode",
                        "Timing of provisioning and binding.",
                        o -> o.optionalText("volumeBindingMode").orElse("Immediate")),
                text(
                        "AllowVolumeExpansion",
                        "Whether volumes can grow.",
                        o -> Boolean.toString(o.at("allowVolumeExpansion").asBoolean())),
                AGE);
    }

    private static String phase(Document object) {
        return object.has("metadata", "deletionTimestamp")
                ? "Terminating"
                : object.text("status", "phase");
    }

    private static String formatAccessModes(JsonNode modes) {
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

    private static String claim(Document volume) {
        return volume.has("spec", "claimRef")
                ? volume.text("spec", "claimRef", "namespace")
                        + "/"
                        + volume.text("spec", "claimRef", "name")
                : "";
    }

    private static String className(Document object) {
        boolean isDefault = "true".equals(object.annotations().get(DEFAULT_CLASS_ANNOTATION));
        return isDefault ? object.name() + " (default)" : object.name();
    }

    private static String orUnset(String text) {
        return text.isEmpty() ? "<unset>" : text;
    }
}
