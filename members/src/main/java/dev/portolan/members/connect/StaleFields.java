package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.net.ImageReference;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The fields of a live object that must go when a manifest is applied: the other branch of a union,
 * a default whose source has changed, and the label with which a former tool claims the object.
 * Server-side apply removes only what the applier owns, and nobody owns a default. So Portolan
 * first takes these fields over, which changes no value, and the apply then removes them in the
 * same write as the rest. Pure.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/using-api/server-side-apply/#field-management">Field
 *     management</a>
 */
final class StaleFields {
    private static final List<String> HANDLERS =
            List.of("exec", "httpGet", "tcpSocket", "grpc", "sleep");

    /** The fields that contradict the manifest. They go whoever owns them. */
    private final List<AppliedField> branches = new ArrayList<>();

    /** The fields that stay if another manager has set them. */
    private final List<AppliedField> defaults = new ArrayList<>();

    /** The label of the tool that managed the object before this apply adopts it. */
    private final Optional<AppliedField> formerLabel;

    private final Document manifest;
    private final Document live;

    StaleFields(Document manifest, Document live) {
        this(manifest, live, Optional.empty());
    }

    /**
     * @param adoptionLabel the key of the label by which the apply adopts the object, if it does
     */
    StaleFields(Document manifest, Document live, Optional<String> adoptionLabel) {
        this.manifest = manifest;
        this.live = live;
        AppliedField root = AppliedField.root(manifest.node(), live);
        formerLabel = adoptionLabel.map(root.field("metadata").field("labels")::field);
        formerLabel.ifPresent(branches::add);
        AppliedField spec = root.field("spec");
        switch (ResourceType.groupOf(manifest.apiVersion()) + "/" + manifest.kind()) {
            case "apps/Deployment",
                    "apps/StatefulSet",
                    "apps/DaemonSet",
                    "apps/ReplicaSet",
                    "/ReplicationController" -> {
                checkStrategy(spec.field("strategy"));
                checkStrategy(spec.field("updateStrategy"));
                checkPodTemplate(spec);
            }
            case "batch/CronJob" -> checkPodTemplate(spec.field("jobTemplate").field("spec"));
            case "policy/PodDisruptionBudget" ->
                    checkUnion(spec, List.of("minAvailable", "maxUnavailable"));
            case "networking.k8s.io/NetworkPolicy" ->
                    checkDefault(spec, "policyTypes", policy -> policy.path("egress").isEmpty());
            default -> {}
        }
    }

    boolean isEmpty() {
        return branches.isEmpty() && defaults.isEmpty();
    }

    /**
     * Returns the merge patch that gives the fields to Portolan. The live object must have its
     * {@code managedFields}. A former tool loses all its fields, because no apply could remove one
     * that it shares. They keep their values.
     */
    Document takeOver() {
        return Document.empty()
                .edit(root -> {
                    ArrayNode managers = root.withArray("/metadata/managedFields");
                    live.items("metadata", "managedFields").stream()
                            .filter(manager -> !isFormerTool(manager))
                            .forEach(manager -> managers.add(manager.<JsonNode>deepCopy()));
                    branches.forEach(field -> managers.forEach(field::removeFrom));
                    ObjectNode own = ownEntry(managers);
                    branches.forEach(field -> field.addTo(own));
                    defaults.forEach(field -> field.addTo(own));
                });
    }

    private boolean isFormerTool(JsonNode manager) {
        return formerLabel.filter(label -> label.isOwnedBy(manager)).isPresent();
    }

    private ObjectNode ownEntry(ArrayNode managers) {
        for (JsonNode manager : managers) {
            if (manager.path("manager").asText().equals(ManagedMetadata.FIELD_MANAGER)
                    && manager.path("operation").asText().equals("Apply")) {
                return (ObjectNode) manager;
            }
        }
        return managers.addObject()
                .put("manager", ManagedMetadata.FIELD_MANAGER)
                .put("operation", "Apply")
                .put("apiVersion", manifest.apiVersion())
                .put("fieldsType", "FieldsV1");
    }

    private void checkStrategy(AppliedField strategy) {
        if (Set.of("Recreate", "OnDelete").contains(strategy.wanted().path("type").asText())) {
            addIfOnlyLive(strategy, "rollingUpdate", branches);
        }
    }

    private void checkPodTemplate(AppliedField workloadSpec) {
        AppliedField pod = workloadSpec.field("template").field("spec");
        checkServiceAccount(pod);
        for (AppliedField volume : pod.field("volumes").items()) {
            if (volume.wanted().size() > 1) {
                volume.live()
                        .fieldNames()
                        .forEachRemaining(source -> addIfOnlyLive(volume, source, branches));
            }
        }
        pod.field("initContainers").items().forEach(this::checkContainer);
        pod.field("containers").items().forEach(this::checkContainer);
    }

    /**
     * The deprecated {@code serviceAccount} and {@code serviceAccountName} default to each other.
     */
    private void checkServiceAccount(AppliedField pod) {
        if (pod.wanted().path("serviceAccountName").asText().isEmpty()
                && !pod.wanted()
                        .path("serviceAccount")
                        .asText()
                        .equals(pod.live().path("serviceAccountName").asText())) {
            addIfOnlyLive(pod, "serviceAccount", defaults);
            addIfOnlyLive(pod, "serviceAccountName", defaults);
        }
    }

    private void checkContainer(AppliedField container) {
        checkDefault(
                container,
                "imagePullPolicy",
                spec -> ImageReference.meansLatest(spec.path("image").asText()));
        for (String probe : List.of("livenessProbe", "readinessProbe", "startupProbe")) {
            checkUnion(container.field(probe), HANDLERS);
        }
        for (String hook : List.of("postStart", "preStop")) {
            checkUnion(container.field("lifecycle").field(hook), HANDLERS);
        }
        for (AppliedField variable : container.field("env").items()) {
            checkUnion(variable, List.of("value", "valueFrom"));
            checkUnion(
                    variable.field("valueFrom"),
                    List.of(
                            "configMapKeyRef",
                            "secretKeyRef",
                            "fieldRef",
                            "resourceFieldRef",
                            "fileKeyRef"));
        }
    }

    private void checkUnion(AppliedField union, List<String> names) {
        if (names.stream().anyMatch(union.wanted()::hasNonNull)) {
            names.forEach(name -> addIfOnlyLive(union, name, branches));
        }
    }

    private void checkDefault(AppliedField parent, String name, Predicate<JsonNode> source) {
        if (source.test(parent.wanted()) != source.test(parent.live())) {
            addIfOnlyLive(parent, name, defaults);
        }
    }

    private static void addIfOnlyLive(AppliedField parent, String name, List<AppliedField> stale) {
        if (!parent.wanted().hasNonNull(name) && parent.live().has(name)) {
            stale.add(parent.field(name));
        }
    }
}
