package dev.portolan.cli.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

class PolicySuggestionTest {
    private static final String APPLICATION =
            """
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web, annotations: null}}
            ---
            # A template that renders nothing
            ---
            {apiVersion: v1, kind: Service, metadata: {name: web}}
            ---
            {apiVersion: a.io/v1, kind: Cat, metadata: {name: tom}}
            """;
    private static final String OPERATOR =
            APPLICATION
                    + """
                    ---
                    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: cats.a.io}}
                    ---
                    {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: dogs.a.io}}
                    ---
                    {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: web}, rules: [{apiGroups: [a.io], resources: [cats]}]}
                    ---
                    {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: setup, annotations: {helm.sh/hook: pre-install}}}
                    ---
                    {apiVersion: v1, kind: Service, metadata: {name: dns, namespace: kube-system}}
                    ---
                    {apiVersion: v1, kind: Secret, metadata: {name: far, namespace: other}}
                    """;

    @Test
    void anApplicationGetsANamespacedPolicyThatAddsItsCustomKinds() {
        assertThat(suggest(Optional.of("web"), APPLICATION))
                .containsExactly("PlacementPolicy web", "web shop", "Cat web shop");
    }

    @Test
    void aReleaseNamesOnlyTheObjectsThatItsSelectorMisses() {
        assertThat(suggest(Optional.of("web"), OPERATOR))
                .containsExactly(
                        "ClusterPlacementPolicy shop.web",
                        "web shop",
                        "Secret far other",
                        "CustomResourceDefinition dogs.a.io",
                        "ClusterRole setup");
    }

    @Test
    void aFolderNeverSelectsAWholeSystemNamespace() {
        assertThat(suggest(Optional.empty(), OPERATOR))
                .contains("shop", "other", "Service dns kube-system", "ClusterRole web")
                .doesNotContain("kube-system");
    }

    /** Returns the policy's kind and name, and then its selectors. */
    private static List<String> suggest(Optional<String> release, String yaml) {
        Map<String, ResourceType> clusterScoped =
                Map.of(
                        "ClusterRole",
                        ResourceType.CLUSTER_ROLES,
                        "CustomResourceDefinition",
                        ResourceType.CUSTOM_RESOURCE_DEFINITIONS);
        Document policy =
                new PolicySuggestion(
                                release,
                                Namespace.of("shop"),
                                manifest ->
                                        Optional.ofNullable(clusterScoped.get(manifest.kind()))
                                                .map(type -> ResourceKey.of(type, manifest.name())))
                        .suggest(ManifestFiles.parse("test", yaml))
                        .objects()
                        .getFirst();
        List<String> lines = new ArrayList<>(List.of(policy.kind() + " " + policy.name()));
        for (JsonNode selector : policy.items("spec", "resourceSelectors")) {
            lines.add(
                    Stream.of("kind", "name", "helmRelease", "namespace")
                            .filter(selector::has)
                            .map(field -> selector.path(field).asText())
                            .collect(Collectors.joining(" ")));
        }
        return lines;
    }
}
