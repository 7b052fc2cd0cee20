package dev.portolan.cli.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.Test;

import java.util.List;

class ReleaseStatusTest {
    private static final List<Placement> PLACEMENTS =
            ManifestFiles.parse(
                            "test",
                            """
                            metadata: {name: web-deployment, namespace: shop}
                            spec:
                              workload: {apiVersion: apps/v1, kind: Deployment, name: web}
                              clusters: [{cluster: alpha}, {cluster: beta}, {cluster: gamma}]
                              dependencies: [{plural: configmaps, name: mounted}]
                            status:
                              clusters:
                                - {cluster: alpha, message: "alpha: forbidden"}
                                - {cluster: beta, message: "beta: forbidden"}
                                - {cluster: gamma}
                            """)
                    .stream()
                    .map(Placement::read)
                    .toList();

    @Test
    void listsTheMembersThatRefuseAnObjectTogether() {
        assertThat(reasons("apps/v1", "Deployment", ResourceType.DEPLOYMENTS, "web"))
                .containsExactly("alpha, beta: forbidden");
    }

    @Test
    void anObjectNeedsAPolicyUnlessItFollowsAnother() {
        assertThat(reasons("v1", "ConfigMap", ResourceType.CONFIG_MAPS, "mounted")).isEmpty();
        assertThat(reasons("v1", "ConfigMap", ResourceType.CONFIG_MAPS, "alone"))
                .singleElement()
                .asString()
                .startsWith("no policy selects it");
    }

    private static List<String> reasons(
            String apiVersion, String kind, ResourceType type, String name) {
        var key = new ResourceKey(type, Namespace.of("shop"), name);
        return ReleaseStatus.reasons(
                StoredObject.derived(
                        key,
                        Revision.ZERO,
                        Document.wrap(ObjectSkeleton.of(apiVersion, kind, key))),
                PLACEMENTS);
    }
}
