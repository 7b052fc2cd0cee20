package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the objects that a manifest names in its own namespace, directly or through other objects.
 * The fields are those of Kubernetes 1.34. Cluster-scoped objects are left out, because a
 * namespaced policy must not act outside its namespace. Pure.
 */
public final class ObjectReferences {
    /**
     * The type of a Secret that a cluster fills with a token, or deletes if its account is missing.
     */
    public static final String TOKEN_TYPE = "kubernetes.io/service-account-token";

    /**
     * The fields that name objects of one type. Each {@code *} stands for all children of a node.
     */
    private record ReferencePaths(ResourceType type, List<List<String>> paths) {}

    /** The two leading wildcards cover containers, init containers and ephemeral containers. */
    private static final List<ReferencePaths> POD_REFERENCES =
            List.of(
                    paths(ResourceType.VOLUME_CLAIMS, "volumes/*/persistentVolumeClaim/claimName"),
                    paths(
                            ResourceType.CONFIG_MAPS,
                            "*/*/env/*/valueFrom/configMapKeyRef/name",
                            "*/*/envFrom/*/configMapRef/name",
                            "volumes/*/configMap/name",
                            "volumes/*/projected/sources/*/configMap/name"),
                    paths(
                            ResourceType.SECRETS,
                            "*/*/env/*/valueFrom/secretKeyRef/name",
                            "*/*/envFrom/*/secretRef/name",
                            "imagePullSecrets/*/name",
                            "volumes/*/*/secretName",
                            "volumes/*/*/secretRef/name",
                            "volumes/*/csi/nodePublishSecretRef/name",
                            "volumes/*/projected/sources/*/secret/name"),
                    paths(ResourceType.SERVICE_ACCOUNTS, "serviceAccountName", "serviceAccount"),
                    paths(new ResourceType("", "endpoints"), "volumes/*/glusterfs/endpoints"),
                    paths(ResourceType.RESOURCE_CLAIMS, "resourceClaims/*/resourceClaimName"),
                    paths(
                            ResourceType.RESOURCE_CLAIM_TEMPLATES,
                            "resourceClaims/*/resourceClaimTemplateName"));

    private static final Map<String, List<ReferencePaths>> REFERENCES_BY_KIND =
            Map.of(
                    "ServiceAccount",
                            List.of(
                                    paths(
                                            ResourceType.SECRETS,
                                            "secrets/*/name",
                                            "imagePullSecrets/*/name")),
                    "Ingress",
                            List.of(
                                    paths(ResourceType.SECRETS, "spec/tls/*/secretName"),
                                    paths(
                                            ResourceType.SERVICES,
                                            "spec/defaultBackend/service/name",
                                            "spec/rules/*/http/paths/*/backend/service/name")));

    private ObjectReferences() {}

    /**
     * Returns the referenced keys, whether or not the objects exist yet. The ServiceAccount {@code
     * default} counts only if it is not blank, since every member has its own.
     *
     * @param podSpec the spec of the object's pod template, if it is a workload
     * @param declared the dependencies that the interpreter of a custom kind names
     */
    public static SortedSet<ResourceKey> of(
            Document object,
            Optional<JsonNode> podSpec,
            List<ResourceKey> declared,
            Function<ResourceKey, Optional<Document>> objects) {
        Namespace namespace = object.namespace();
        SortedSet<ResourceKey> keys = kindSpecificReferences(object);
        keys.addAll(declared);
        if (podSpec.isPresent()) {
            keys.addAll(find(POD_REFERENCES, podSpec.get(), namespace));
            ResourceKey fallback = DefaultServiceAccount.keyIn(namespace);
            ResourceKey account =
                    keys.stream()
                            .filter(key -> key.type().equals(fallback.type()))
                            .findFirst()
                            .orElse(fallback);
            keys.remove(fallback);
            objects.apply(account)
                    .filter(serviceAccount ->
                            !DefaultServiceAccount.isBlank(account, serviceAccount))
                    .ifPresent(serviceAccount -> {
                        keys.add(account);
                        keys.addAll(kindSpecificReferences(serviceAccount));
                    });
        }
        Stream<Document> secrets =
                keys.stream()
                        .filter(key -> key.type().equals(ResourceType.SECRETS))
                        .flatMap(key -> objects.apply(key).stream());
        keys.addAll(
                Stream.concat(Stream.of(object), secrets)
                        .flatMap(secret -> accountOfToken(secret).stream())
                        .toList());
        return keys;
    }

    /** Returns the ServiceAccount that a token Secret needs, unless every member has it. */
    public static Optional<ResourceKey> accountOfToken(Document secret) {
        return secret.optionalText("metadata", "annotations", "kubernetes.io/service-account.name")
                .filter(name -> !name.isEmpty() && secret.text("type").equals(TOKEN_TYPE))
                .map(name ->
                        new ResourceKey(ResourceType.SERVICE_ACCOUNTS, secret.namespace(), name))
                .filter(key -> !key.equals(DefaultServiceAccount.keyIn(key.namespace())));
    }

    /**
     * Returns the ConfigMaps and Secrets that the pods of a Deployment, StatefulSet or DaemonSet
     * read. Image pull secrets are left out, because only the kubelet reads them.
     */
    public static SortedSet<ResourceKey> configurationOf(Document workload) {
        ObjectNode podSpec = Json.mapper().createObjectNode();
        workload.at("spec", "template", "spec").forEachEntry(podSpec::set);
        podSpec.remove("imagePullSecrets");
        SortedSet<ResourceKey> keys = find(POD_REFERENCES, podSpec, workload.namespace());
        keys.removeIf(key ->
                !key.type().equals(ResourceType.CONFIG_MAPS)
                        && !key.type().equals(ResourceType.SECRETS));
        return keys;
    }

    /** Returns the part of {@link #configurationOf} without which the pods start. */
    public static SortedSet<ResourceKey> optionalConfigurationOf(Document workload) {
        Document required =
                workload.edit(root ->
                        root.findParents("optional").stream()
                                .filter(reference -> reference.path("optional").booleanValue())
                                .forEach(reference -> ((ObjectNode) reference).removeAll()));
        SortedSet<ResourceKey> keys = configurationOf(workload);
        keys.removeAll(configurationOf(required));
        return keys;
    }

    /** Returns the objects that a pod spec names itself. */
    public static SortedSet<ResourceKey> inPodSpec(JsonNode podSpec, Namespace namespace) {
        return find(POD_REFERENCES, podSpec, namespace);
    }

    /** Returns the objects that a ServiceAccount or an Ingress names; none for any other kind. */
    public static SortedSet<ResourceKey> kindSpecificReferences(Document object) {
        return find(
                REFERENCES_BY_KIND.getOrDefault(object.kind(), List.of()),
                object.node(),
                object.namespace());
    }

    private static SortedSet<ResourceKey> find(
            List<ReferencePaths> table, JsonNode root, Namespace namespace) {
        SortedSet<ResourceKey> keys = new TreeSet<>();
        for (ReferencePaths references : table) {
            Consumer<String> addKey =
                    name -> keys.add(new ResourceKey(references.type(), namespace, name));
            for (List<String> path : references.paths()) {
                walk(root, path, 0, addKey);
            }
        }
        return keys;
    }

    private static void walk(JsonNode node, List<String> path, int depth, Consumer<String> names) {
        if (depth == path.size()) {
            if (node.isTextual() && !node.asText().isEmpty()) {
                names.accept(node.asText());
            }
        } else if (path.get(depth).equals("*")) {
            node.forEach(child -> walk(child, path, depth + 1, names));
        } else if (node.has(path.get(depth))) {
            walk(node.get(path.get(depth)), path, depth + 1, names);
        }
    }

    private static ReferencePaths paths(ResourceType type, String... paths) {
        return new ReferencePaths(
                type, Stream.of(paths).map(path -> List.of(path.split("/", -1))).toList());
    }
}
