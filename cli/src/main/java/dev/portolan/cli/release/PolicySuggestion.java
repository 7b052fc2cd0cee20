package dev.portolan.cli.release;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.join.ManifestYaml;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.ReleaseDefinitions;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Writes the one policy that selects a set of manifests: a selector for their release or namespace,
 * and one for each object that this would miss. Pure.
 *
 * @param namespace the namespace of the release, and of manifests that name none
 * @param keys returns the key of a manifest, if its kind is served
 */
public record PolicySuggestion(
        Optional<String> release,
        Namespace namespace,
        Function<Document, Optional<ResourceKey>> keys) {
    /** Types that follow the objects that need them, or that the control cluster serves. */
    private static final Set<ResourceType> WITHOUT_POLICY =
            Set.of(ResourceType.NAMESPACES, ResourceType.VOLUME_CLAIMS, ResourceType.DNS_ENDPOINTS);

    /**
     * Returns a PlacementPolicy if one can select all manifests, or else a ClusterPlacementPolicy.
     *
     * @param manifests empty for a release whose content is unknown
     */
    public ManifestYaml suggest(List<Document> manifests) {
        List<Document> definitions =
                manifests.stream().filter(PolicySuggestion::isDefinition).toList();
        Map<ResourceKey, Document> objects = new TreeMap<>();
        for (Document manifest : manifests) {
            if (!manifest.kind().isEmpty() && !manifest.name().isEmpty()) {
                ResourceKey key =
                        keys.apply(manifest).orElseGet(() -> unservedKey(manifest, definitions));
                if (PlaceableObjects.canBePlaced(key) && !WITHOUT_POLICY.contains(key.type())) {
                    objects.put(key, asStored(manifest, key));
                }
            }
        }
        if (objects.isEmpty() && release.isEmpty()) {
            throw new ClientException("none of the manifests needs a policy");
        }
        List.copyOf(objects.values())
                .forEach(object ->
                        ReleaseDefinitions.following(object, () -> definitions)
                                .forEach(objects::remove));
        List<Namespace> scopes =
                objects.keySet().stream().map(ResourceKey::namespace).distinct().sorted().toList();
        Document policy = withMissed(policyOver(scopes), objects.values());
        boolean needsOperators =
                policy.namespace().isNone()
                        || policy.items("spec", "resourceSelectors").stream()
                                .anyMatch(entry -> entry.has("kind"));
        return new ManifestYaml(
                "This policy runs everything in every member. To choose members, add"
                        + " spec.clusterAffinity."
                        + (needsOperators
                                ? "\n"
                                        + "For roles, webhooks and custom kinds, the members need"
                                        + " `portolan join --operators`."
                                : ""),
                List.of(policy));
    }

    private static boolean isDefinition(Document manifest) {
        return manifest.kind().equals("CustomResourceDefinition");
    }

    /** The plural of a kind that is not served yet does not matter here, but its scope does. */
    private ResourceKey unservedKey(Document manifest, List<Document> definitions) {
        boolean isClusterScoped =
                definitions.stream()
                        .anyMatch(definition ->
                                CustomKind.defines(
                                                definition, manifest.apiVersion(), manifest.kind())
                                        && definition.text("spec", "scope").equals("Cluster"));
        Namespace own = manifest.namespace().isNone() ? namespace : manifest.namespace();
        return new ResourceKey(
                new ResourceType(ResourceType.groupOf(manifest.apiVersion()), manifest.kind()),
                isClusterScoped ? Namespace.NONE : own,
                manifest.name());
    }

    /** Helm annotates neither hooks nor {@code crds/}, from which any definition may come. */
    private Document asStored(Document manifest, ResourceKey key) {
        return manifest.edit(root -> {
            ObjectNode metadata =
                    root.withObject("/metadata").put("namespace", key.namespace().name());
            if (release.isPresent() && !HelmMetadata.isHook(manifest) && !isDefinition(manifest)) {
                metadata.withObject("/annotations")
                        .put(HelmMetadata.RELEASE_NAME, release.get())
                        .put(HelmMetadata.RELEASE_NAMESPACE, namespace.name());
            }
        });
    }

    private Document policyOver(List<Namespace> scopes) {
        List<Namespace> whole =
                release.isPresent()
                        ? List.of(namespace)
                        : scopes.stream()
                                .filter(scope -> !scope.isNone() && !scope.isSystem())
                                .toList();
        boolean isNamespaced = whole.size() == 1 && whole.equals(scopes);
        String home = whole.stream().findFirst().orElse(namespace).name();
        ObjectNode root =
                Json.object(
                        "portolan.dev/v1alpha1",
                        isNamespaced ? PlacementPolicy.KIND : PlacementPolicy.CLUSTER_KIND);
        // Releases of one name in two namespaces must not share a cluster-scoped policy.
        root.withObject("/metadata")
                .put(
                        "name",
                        release.map(name ->
                                        isNamespaced || name.equals(home)
                                                ? name
                                                : home + "." + name)
                                .orElse(home));
        if (isNamespaced) {
            root.withObject("/metadata").put("namespace", home);
        }
        for (Namespace scope : whole) {
            ObjectNode selector = root.withArray("/spec/resourceSelectors").addObject();
            release.ifPresent(name -> selector.put("helmRelease", name));
            selector.put("namespace", scope.name());
        }
        root.withObject("/spec/replicas").put("mode", "Duplicate");
        return Document.wrap(root);
    }

    /**
     * Selects a missed object with all of its kind in the release if that works, or else by name.
     */
    private Document withMissed(Document policy, Collection<Document> objects) {
        List<ResourceSelector> selectors = new ArrayList<>(ResourceSelector.readAll(policy));
        return policy.edit(root -> {
            for (Document object : objects) {
                if (selectors.stream().noneMatch(selector -> selector.matches(object))) {
                    var byName =
                            new ResourceSelector(
                                    object.apiVersion(),
                                    object.kind(),
                                    Optional.of(object.name()),
                                    Optional.empty(),
                                    Optional.of(object.namespace()),
                                    Optional.empty());
                    var byKind =
                            new ResourceSelector(
                                    object.apiVersion(),
                                    object.kind(),
                                    Optional.empty(),
                                    Optional.empty(),
                                    Optional.of(namespace),
                                    release);
                    selectors.add(release.isPresent() && byKind.matches(object) ? byKind : byName);
                    root.withArray("/spec/resourceSelectors").add(Json.tree(selectors.getLast()));
                }
            }
        });
    }
}
