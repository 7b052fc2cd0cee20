package dev.portolan.replication.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;

import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.replication.fake.BreakableStore;
import dev.portolan.replication.fake.FakeVolumeMemberPort;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A tenant's placement policy overrides a StatefulSet and its ConfigMap, and admission denies both.
 */
class CopyPreviewTest {
    private static final Namespace SHOP = Namespace.of("shop");
    private static final ResourceKey WORKLOAD =
            new ResourceKey(ResourceType.STATEFUL_SETS, SHOP, "db");
    private static final ResourceKey SETTINGS =
            new ResourceKey(ResourceType.CONFIG_MAPS, SHOP, "db");

    private final BreakableStore store = new BreakableStore();
    private final Set<ResourceKey> inMember = new HashSet<>();
    private MemberPort members =
            Reflection.newProxy(
                    MemberPort.class,
                    (_, _, arguments) ->
                            Optional.of(Document.empty())
                                    .filter(_ -> inMember.contains((ResourceKey) arguments[1])));

    private final Placement placement = place("StatefulSet", "db");

    @BeforeEach
    void override() {
        store.put(SETTINGS, object("v1", "ConfigMap"));
        store.put(
                new ResourceKey(ResourceType.OVERRIDE_POLICIES, SHOP, "db"),
                Document.parse(
                        """
                        {"kind": "OverridePolicy", "metadata": {"namespace": "shop", "name": "db"}, "status": {"author": {"user": "ann"}},
                         "spec": {"resourceSelectors": [{"apiVersion": "apps/v1", "kind": "StatefulSet"}, {"apiVersion": "v1", "kind": "ConfigMap"}],
                          "overrides": [{"name": "pods", "labels": {"set": {"a": "b"}}},
                           {"name": "files", "labels": {"set": {"a": "b"}}, "resourceSelectors": [{"apiVersion": "v1", "kind": "ConfigMap"}]}]}}
                        """));
    }

    @Test
    void onlyACopyThatTheMemberLacksCounts() {
        assertThat(denial())
                .contains(
                        new CopyDenial(
                                "override \"OverridePolicy/db/pods\" fails for member lon: no"
                                        + " labels",
                                true));

        inMember.add(WORKLOAD);
        assertThat(denial())
                .contains(
                        new CopyDenial(
                                "ConfigMap db: override \"OverridePolicy/db/files\" fails for"
                                        + " member lon: no labels",
                                false));

        inMember.add(SETTINGS);
        assertThat(denial()).isEmpty();
    }

    @Test
    void anUnreachableMemberLiftsNoDenial() {
        members = new FakeVolumeMemberPort(Map.of());

        assertThat(denial()).isPresent();
    }

    private Optional<CopyDenial> denial() {
        var preview = new CopyPreview(store, members, (_, _, _) -> Optional.of("no labels"));
        return preview.denial(
                WORKLOAD,
                object("apps/v1", "StatefulSet"),
                Optional.of(placement),
                MemberClusterFixture.aCluster("lon").build());
    }

    private Placement place(String kind, String policy) {
        Document placed =
                Document.parse(
                        """
                        {"metadata": {"namespace": "shop", "name": "db-%s"},
                         "spec": {"workload": {"apiVersion": "apps/v1", "kind": "%s", "name": "db"}, "policy": "PlacementPolicy shop/%s",
                          "dependencies": [{"group": "", "plural": "configmaps", "name": "db"}]}}
                        """
                                .formatted(kind.toLowerCase(Locale.ROOT), kind, policy));
        store.put(new ResourceKey(ResourceType.PLACEMENTS, SHOP, placed.name()), placed);
        return Placement.read(placed);
    }

    private static Document object(String apiVersion, String kind) {
        return Document.parse(
                """
                {"apiVersion": "%s", "kind": "%s", "metadata": {"namespace": "shop", "name": "db"}}
                """
                        .formatted(apiVersion, kind));
    }
}
