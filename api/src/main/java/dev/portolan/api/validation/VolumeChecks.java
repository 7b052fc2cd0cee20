package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The checks of a pod's volumes, of claims and of PersistentVolumes. */
final class VolumeChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "sizeLimit",
                    VolumeChecks::sizeLimit,
                    "downwardFile",
                    VolumeChecks::downwardFile,
                    "projectedPaths",
                    VolumeChecks::projectedPaths,
                    "accessModes",
                    VolumeChecks::accessModes,
                    "dataSource",
                    VolumeChecks::dataSource,
                    "secretReference",
                    VolumeChecks::secretReference,
                    "topologies",
                    VolumeChecks::topologies,
                    "claimSpec",
                    VolumeChecks::claimSpec,
                    "claimUpdate",
                    VolumeChecks::claimUpdate,
                    "persistentVolume",
                    VolumeChecks::persistentVolume);

    private static final List<String> ACCESS_MODES =
            List.of("ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod");
    private static final List<String> VOLUME_SOURCES =
            List.of(
                    "hostPath",
                    "gcePersistentDisk",
                    "awsElasticBlockStore",
                    "glusterfs",
                    "flocker",
                    "nfs",
                    "rbd",
                    "quobyte",
                    "cephfs",
                    "iscsi",
                    "cinder",
                    "fc",
                    "flexVolume",
                    "azureFile",
                    "vsphereVolume",
                    "photonPersistentDisk",
                    "portworxVolume",
                    "azureDisk",
                    "scaleIO",
                    "local",
                    "storageos",
                    "csi");

    private VolumeChecks() {}

    private static void sizeLimit(Field limit) {
        if (limit.quantity().signum() < 0) {
            limit.forbidden("SizeLimit field must be a valid resource quantity");
        }
    }

    private static void downwardFile(Field item) {
        Field file = item.at(item.parent());
        if (file.get("path").isEmpty()) {
            file.get("path").required("");
        }
        TextFormat.FILE_PATH.check(file.get("path"));
        ValueRules.between(file.get("mode"), 0, 511);
        Field resource = file.get("resourceFieldRef");
        if (file.has("fieldRef")) {
            ContainerChecks.fieldReference(file.get("fieldRef"), ContainerChecks.VOLUME_FIELDS);
            if (resource.isPresent()) {
                file.invalid("fieldRef and resourceFieldRef can not be specified simultaneously");
            }
        } else if (!resource.isPresent()) {
            file.required("one of fieldRef and resourceFieldRef is required");
        } else if (!resource.has("containerName")) {
            resource.get("containerName").required("");
        } else if (resource.get("resource").isEmpty()) {
            resource.get("resource").required("");
        } else {
            ContainerChecks.containerResource(resource.get("resource"));
        }
    }

    private static void projectedPaths(Field volume) {
        Set<String> paths = new HashSet<>();
        for (Field source : volume.get("sources").items()) {
            if (source.value().size() > 1) {
                source.forbidden("may not specify more than 1 volume type per source");
            }
            for (String type : List.of("secret", "configMap", "downwardAPI")) {
                for (Field item : source.get(type).get("items").items()) {
                    Field path = item.get("path");
                    if (!path.isEmpty() && !paths.add(path.text())) {
                        path.at(volume).invalid("conflicting duplicate paths");
                    }
                }
            }
            if (source.has("serviceAccountToken")) {
                Field path = source.get("serviceAccountToken.path").at(volume.get("path"));
                if (path.isEmpty()) {
                    path.required("");
                }
                TextFormat.FILE_PATH.check(path);
            }
        }
    }

    private static void accessModes(Field modes) {
        Set<String> known = new HashSet<>();
        for (Field mode : modes.items()) {
            ValueRules.oneOfValues(mode.at(modes), ACCESS_MODES);
            if (ACCESS_MODES.contains(mode.text())) {
                known.add(mode.text());
            }
        }
        if (known.contains("ReadWriteOncePod") && known.size() > 1) {
            modes.forbidden("may not use ReadWriteOncePod with other access modes");
        }
    }

    private static void dataSource(Field source) {
        Field group = source.get("apiGroup");
        if (!group.isEmpty()) {
            TextFormat.SUBDOMAIN.check(group);
        } else if (!source.get("kind").is("PersistentVolumeClaim")) {
            source.get("kind")
                    .at(source)
                    .invalid(
                            "must be 'PersistentVolumeClaim' when referencing the default"
                                    + " apiGroup");
        }
    }

    private static void claimSpec(Field spec) {
        Field size =
                spec.get("resources.requests.storage").at(spec.get("resources").key("storage"));
        if (!size.isPresent()) {
            size.required("");
        } else if (size.quantity().signum() <= 0) {
            size.invalid("must be greater than zero");
        }
        if (!spec.get("dataSourceRef").has("namespace")
                && !spec.get("dataSource").value().equals(spec.get("dataSourceRef").value())
                && spec.has("dataSource")
                && spec.has("dataSourceRef")) {
            spec.invalid("must match dataSourceRef");
        }
        // Kubernetes leaves "spec" out of the path in a StatefulSet's claim template.
        Field claim = spec.parent().parent().value().isArray() ? spec.at(spec.parent()) : spec;
        PodWarnings.fractionalBytes(claim.get("resources.requests"));
        PodWarnings.fractionalBytes(claim.get("resources.limits"));
    }

    /** A claim may grow in any phase, because only the members know whether it is bound. */
    private static void claimUpdate(Field claim) {
        Field spec = claim.get("spec");
        if (!claim.root().get("kind").is("PersistentVolumeClaim") || !spec.isChanged()) {
            return;
        }
        if (!fixedPart(spec.value(), spec.old()).equals(fixedPart(spec.old(), spec.old()))) {
            spec.forbidden(
                    "spec is immutable after creation except resources.requests and"
                            + " volumeAttributesClassName for bound claims");
        }
        Field size = spec.get("resources.requests.storage");
        if (size.quantity().compareTo(size.withText(size.old().asText()).quantity()) < 0) {
            spec.forbidden("a claim may grow, but not shrink");
            size.forbidden("field can not be less than previous value");
        }
        ValueRules.immutable(spec.get("volumeMode").at(claim.get("volumeMode")));
    }

    private static JsonNode fixedPart(JsonNode spec, JsonNode old) {
        ObjectNode fixed = spec.deepCopy();
        fixed.remove("volumeAttributesClassName");
        Stream.of("volumeName", "storageClassName")
                .filter(name -> !old.has(name))
                .forEach(fixed::remove);
        if (fixed.at("/resources/requests") instanceof ObjectNode requests) {
            requests.remove("storage");
        }
        return fixed;
    }

    private static void topologies(Field terms) {
        Set<String> seen = new HashSet<>();
        for (Field term : terms.items()) {
            Field expressions = term.get("matchLabelExpressions");
            ValueRules.repeated(expressions, "key").forEach(Field::duplicate);
            if (expressions.isEmpty() || !seen.add(expressions.value().toString())) {
                expressions.duplicate();
            }
        }
    }

    private static void secretReference(Field reference) {
        requireName(reference.get("name"), TextFormat.SUBDOMAIN);
        requireName(reference.get("namespace"), TextFormat.DNS_LABEL);
    }

    private static void requireName(Field name, TextFormat format) {
        if (name.isEmpty()) {
            name.required("");
        } else {
            format.check(name);
        }
    }

    private static void persistentVolume(Field volume) {
        Field spec = volume.get("spec");
        Field capacity = spec.get("capacity");
        if (!capacity.isPresent()) {
            capacity.required("");
        }
        if (!capacity.keys().equals(List.of("storage"))) {
            capacity.unsupported(List.of("storage"));
        }
        for (String name : capacity.keys()) {
            if (capacity.key(name).quantity().signum() <= 0) {
                capacity.key(name).invalid("must be greater than zero");
            }
        }

        ValueRules.exactlyOne(spec, VOLUME_SOURCES);
        if (VOLUME_SOURCES.stream().anyMatch(source -> spec.get(source).isChanged())) {
            spec.get("persistentvolumesource")
                    .forbidden("spec.persistentvolumesource is immutable after creation");
        }
        Field attributes = spec.get("volumeAttributesClassName");
        if (attributes.isChanged() && !attributes.isPresent()) {
            attributes.forbidden("may be changed, but not removed");
        }
        Field affinity = spec.get("nodeAffinity");
        if (!affinity.old().isMissingNode() && !renamesLabelsAtMost(affinity)) {
            ValueRules.immutable(affinity.at(volume.get("nodeAffinity")));
        }
    }

    private static boolean renamesLabelsAtMost(Field affinity) {
        JsonNode renamed = affinity.old().deepCopy();
        List<JsonNode> before = renamed.findParents("key");
        List<String> keys = affinity.value().findValuesAsText("key");
        for (int i = 0; i < Math.min(before.size(), keys.size()); i++) {
            String key = before.get(i).path("key").asText();
            if (PodWarnings.RENAMED_NODE_LABELS.getOrDefault(key, "").equals(keys.get(i))) {
                ((ObjectNode) before.get(i)).put("key", keys.get(i));
            }
        }
        return renamed.equals(affinity.value());
    }
}
