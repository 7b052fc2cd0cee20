package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.UpdateLimits;
import dev.portolan.members.WholeBudget;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomRun;
import dev.portolan.model.workload.DuplicateEntries;
import dev.portolan.model.workload.PlaceholderClusterIp;
import dev.portolan.model.workload.RolloutHistory;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/**
 * Prepares a template, an object stored in the control cluster, for applying to members by removing
 * its status and server-generated metadata. Node ports and volume names are kept, because a stored
 * template has them only if its author set them. Pure.
 */
public final class TemplateSanitizer {
    private static final List<String> SERVER_METADATA =
            List.of(
                    "uid",
                    "resourceVersion",
                    "generation",
                    "creationTimestamp",
                    "deletionTimestamp",
                    "deletionGracePeriodSeconds",
                    "managedFields",
                    "ownerReferences",
                    "finalizers",
                    "selfLink");
    private static final Set<String> SERVER_ANNOTATIONS =
            Set.of(
                    "kubectl.kubernetes.io/last-applied-configuration",
                    RolloutHistory.DEPLOYMENT_REVISION,
                    RolloutHistory.REVISION,
                    "pv.kubernetes.io/bind-completed",
                    "pv.kubernetes.io/bound-by-controller",
                    "volume.kubernetes.io/storage-provisioner",
                    "volume.beta.kubernetes.io/storage-provisioner",
                    "volume.kubernetes.io/selected-node");
    private static final Set<String> JOB_LABELS =
            Set.of(
                    "controller-uid",
                    "job-name",
                    "batch.kubernetes.io/controller-uid",
                    "batch.kubernetes.io/job-name");

    private TemplateSanitizer() {}

    public static Document sanitize(Document template) {
        String apiVersion = template.apiVersion();
        return template.edit(root -> {
            root.remove("status");
            if (root.path("metadata") instanceof ObjectNode metadata) {
                metadata.remove(SERVER_METADATA);
                if (metadata.get("annotations") instanceof ObjectNode annotations) {
                    annotations
                            .properties()
                            .removeIf(entry ->
                                    entry.getKey().contains(PropagationAnnotations.VALUES_INFIX));
                }
                removeAll(metadata, "annotations", SERVER_ANNOTATIONS);
                // A template must not impersonate an object that Portolan generates.
                removeAll(metadata, "labels", Set.of(ManagedMetadata.DERIVED));
                // This annotation lets Portolan take over an existing object, so only the member
                // may set it.
                removeAll(metadata, "annotations", Set.of(WorkloadAdoption.ANNOTATION));
                removeAll(metadata, "annotations", PropagationAnnotations.ALL);
                removeAll(
                        metadata,
                        "annotations",
                        Set.of(
                                ManagedMetadata.KEEP_FOR,
                                ManagedMetadata.SHARE,
                                WholeBudget.ANNOTATION,
                                UpdateLimits.ANNOTATION,
                                CustomRun.ANNOTATION,
                                CronJobMoveRule.DUE_RUN,
                                ManagedMetadata.CREATED_BY,
                                ManagedMetadata.MUTATED));
            }
            DuplicateEntries.resolve(template, root);
            if (apiVersion.startsWith(ResourceType.CLUSTER_ROLES.group() + "/")
                    && root.hasNonNull("aggregationRule")) {
                // The member aggregates its own roles.
                root.remove("rules");
            }
            // A custom kind may share its name with a built-in one.
            switch (apiVersion.contains(".") ? "" : template.kind()) {
                case "Job" -> sanitizeJob(root);
                case "Secret" -> encodeStringData(root);
                case "Service" -> removePlaceholderAddress(root);
                case "Namespace" -> remove(root, "spec", "finalizers");
                default -> {
                    // other kinds need no further changes
                }
            }
        });
    }

    /** Returns true if the author gave the Namespace neither labels nor annotations. */
    static boolean isBareNamespace(Document namespace) {
        return SERVER_ANNOTATIONS.containsAll(namespace.annotations().keySet())
                && namespace.labels().keySet().stream()
                        .allMatch("kubernetes.io/metadata.name"::equals);
    }

    /** A manifest that was exported from the control cluster has an address that members refuse. */
    private static void removePlaceholderAddress(ObjectNode root) {
        if (root.path("spec") instanceof ObjectNode spec
                && PlaceholderClusterIp.matches(spec.path("clusterIP").asText())) {
            spec.remove(List.of("clusterIP", "clusterIPs"));
        }
    }

    private static void sanitizeJob(ObjectNode root) {
        // The control cluster enforces the TTL. A member could delete the Job before its result is
        // recorded, and a missing Job would be created again.
        remove(root, "spec", "ttlSecondsAfterFinished");
        if (!(root.path("spec") instanceof ObjectNode spec)
                || spec.path("manualSelector").asBoolean()) {
            return;
        }
        spec.remove("selector");
        if (spec.path("template").path("metadata") instanceof ObjectNode metadata) {
            removeAll(metadata, "labels", JOB_LABELS);
        }
    }

    /**
     * Converts {@code stringData} to {@code data} as the API server would, so that a later apply
     * can remove a key.
     */
    private static void encodeStringData(ObjectNode root) {
        if (!(root.remove("stringData") instanceof ObjectNode stringData)) {
            return;
        }
        ObjectNode data = root.withObject("/data");
        stringData.forEachEntry((key, value) -> {
            byte[] bytes = value.asText().getBytes(StandardCharsets.UTF_8);
            data.put(key, Base64.getEncoder().encodeToString(bytes));
        });
    }

    private static void remove(ObjectNode root, String parent, String field) {
        if (root.path(parent) instanceof ObjectNode object) {
            object.remove(field);
        }
    }

    private static void removeAll(ObjectNode parent, String field, Set<String> names) {
        if (parent.path(field) instanceof ObjectNode entries) {
            entries.remove(names);
            if (entries.isEmpty()) {
                parent.remove(field);
            }
        }
    }
}
