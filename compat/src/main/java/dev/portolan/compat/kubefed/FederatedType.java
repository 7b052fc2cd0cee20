package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Optional;

/**
 * A {@code Federated*} kind and the kind that it propagates.
 *
 * @param apiVersion the version in which the control cluster serves the target
 * @param kind the target's kind; the federated kind is {@code Federated} followed by it
 * @param namespaced whether the target is namespaced
 * @param enabled false if a FederatedTypeConfig has {@code propagation: Disabled}
 */
public record FederatedType(String apiVersion, String kind, boolean namespaced, boolean enabled) {
    private static final String PREFIX = "Federated";
    private static final String RBAC = "rbac.authorization.k8s.io/v1";

    /** The types that need no FederatedTypeConfig: those of KubeFed's chart and samples. */
    private static final List<FederatedType> DEFAULTS =
            List.of(
                    new FederatedType(RBAC, "ClusterRole", false, true),
                    new FederatedType(RBAC, "ClusterRoleBinding", false, true),
                    new FederatedType("v1", "ConfigMap", true, true),
                    new FederatedType("apps/v1", "Deployment", true, true),
                    new FederatedType("networking.k8s.io/v1", "Ingress", true, true),
                    new FederatedType("batch/v1", "Job", true, true),
                    new FederatedType("v1", "Namespace", false, true),
                    new FederatedType("apps/v1", "ReplicaSet", true, true),
                    new FederatedType("v1", "Secret", true, true),
                    new FederatedType("v1", "ServiceAccount", true, true),
                    new FederatedType("v1", "Service", true, true));

    /** Returns the type of a federated kind; empty if it is no default and none is configured. */
    public static Optional<FederatedType> of(String federatedKind, KubeFedContext context) {
        return context.typeConfigs().stream()
                .filter(config ->
                        config.text("spec", "federatedType", "kind").equals(federatedKind))
                .findFirst()
                .map(FederatedType::read)
                .or(() -> byDefault(federatedKind));
    }

    private static Optional<FederatedType> byDefault(String federatedKind) {
        return DEFAULTS.stream()
                .filter(type -> federatedKind.equals(PREFIX + type.kind))
                .findFirst();
    }

    /**
     * Decodes a FederatedTypeConfig.
     *
     * @throws DocumentException if Portolan cannot honour it
     */
    public static FederatedType read(Document config) {
        String kind = config.text("spec", "targetType", "kind");
        String group = config.text("spec", "targetType", "group");
        String version = config.text("spec", "targetType", "version");
        var type =
                new FederatedType(
                        RemovedApis.successor(
                                group.isEmpty() ? version : group + "/" + version, kind),
                        kind,
                        !config.text("spec", "targetType", "scope").equals("Cluster"),
                        !config.text("spec", "propagation").equals("Disabled"));
        if (KubeFedNames.isGroup(group) || ResourceType.isPortolanGroup(group)) {
            throw new DocumentException(
                    "spec.targetType.group", "objects of " + group + " are never propagated");
        }
        require(config, "group", KubeFedNames.TYPES_GROUP);
        require(config, "kind", PREFIX + kind);
        byDefault(PREFIX + kind)
                .filter(fixed ->
                        !fixed.apiVersion.equals(type.apiVersion)
                                || fixed.namespaced != type.namespaced)
                .ifPresent(fixed -> {
                    throw new DocumentException(
                            "spec.targetType",
                            PREFIX + kind + " always stands for " + fixed.apiVersion + " " + kind);
                });
        if (!type.isNamespace()) {
            require(config, "scope", type.namespaced ? "Namespaced" : "Cluster");
        }
        return type;
    }

    private static void require(Document config, String field, String value) {
        if (!config.text("spec", "federatedType", field).equals(value)) {
            throw new DocumentException("spec.federatedType." + field, "must be " + value);
        }
    }

    boolean isNamespace() {
        return apiVersion.equals("v1") && kind.equals("Namespace");
    }

    /** Translates a FederatedTypeConfig into the definition of its federated kind. */
    static Translation translate(Document config) {
        FederatedType type = read(config);
        return new Translation(
                byDefault(PREFIX + type.kind).isPresent() ? List.of() : List.of(definition(config)),
                List.of(),
                config.text("spec", "statusCollection").equals("Enabled")
                        ? List.of(
                                Translation.Problem.ignored(
                                        "spec.statusCollection",
                                        "has no effect: the members' status is added up on the "
                                                + type.kind
                                                + " and listed in its Placement"))
                        : List.of());
    }

    private static Document definition(Document config) {
        String plural = config.text("spec", "federatedType", "pluralName");
        ObjectNode root =
                ObjectSkeleton.of(
                        "apiextensions.k8s.io/v1",
                        "CustomResourceDefinition",
                        Namespace.NONE,
                        plural + "." + KubeFedNames.TYPES_GROUP);
        ObjectNode spec =
                root.putObject("spec")
                        .put("group", KubeFedNames.TYPES_GROUP)
                        .put("scope", config.text("spec", "federatedType", "scope"));
        spec.putObject("names")
                .put("kind", config.text("spec", "federatedType", "kind"))
                .put("plural", plural);
        ObjectNode version =
                spec.putArray("versions")
                        .addObject()
                        .put("name", config.text("spec", "federatedType", "version"))
                        .put("served", true)
                        .put("storage", true);
        version.withObject("/subresources/status");
        version.withObject("/schema/openAPIV3Schema")
                .put("type", "object")
                .put("x-kubernetes-preserve-unknown-fields", true);
        return Document.wrap(root);
    }
}
