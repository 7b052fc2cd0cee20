package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GooseKind;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** Tests the arrival of an operator together with its CustomResourceDefinition. */
class NewDefinitionsTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey DEFINITION =
            ResourceKey.of(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, "geese.example.com");
    private static final ResourceKey OPERATOR =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "operator");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final ModelMember member = new ModelMember(FRA);
    private ModelFederation federation;

    NewDefinitionsTest() {
        PropagationCostTest.create(
                store,
                ResourceType.MEMBER_CLUSTERS,
                json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://a'}}"));
        PropagationCostTest.create(store, DEFINITION.type(), GooseKind.DEFINITION);
        PropagationCostTest.create(store, ResourceType.CONFIG_MAPS, configMap("settings"));
        PropagationCostTest.create(store, OPERATOR.type(), deployment("operator", 1));
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'operator-deployment'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'operator'}, 'replicas': 1,
                          'clusters': [{'cluster': 'fra', 'replicas': 1}], 'dependencies': [{'plural': 'configmaps', 'name': 'settings'}]}}
                        """));
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'name': 'geese.example.com-customresourcedefinition'},
                         'spec': {'workload': {'apiVersion': 'apiextensions.k8s.io/v1', 'kind': 'CustomResourceDefinition', 'name': 'geese.example.com'}, 'replicas': 1, 'clusters': [{'cluster': 'fra', 'replicas': 1}]}}
                        """));
        federation = new ModelFederation(store, Map.of(FRA, member), Instant.EPOCH);
        federation.advance(Duration.ZERO);
    }

    @ParameterizedTest
    @CsvSource({"Established, True", "NamesAccepted, False"})
    void onlyWorkloadsWaitUntilTheMemberHasDecided(String condition, String status) {
        federation.advance(Duration.ofSeconds(10));
        assertThat(member.keys())
                .map(ResourceKey::name)
                .contains("geese.example.com", "settings")
                .doesNotContain(OPERATOR.name());

        var _ =
                member.edit(
                        DEFINITION,
                        root ->
                                root.withObject("/status")
                                        .putArray("conditions")
                                        .addObject()
                                        .put("type", condition)
                                        .put("status", status));
        federation.advance(Duration.ZERO);
        federation.advance(Duration.ofSeconds(1));

        assertThat(member.find(OPERATOR)).isPresent();
    }

    @Test
    void aNewLeaderWaitsToo() {
        federation = new ModelFederation(store, Map.of(FRA, member), federation.now());
        federation.advance(Duration.ZERO);
        federation.advance(Duration.ofSeconds(10));

        assertThat(member.find(OPERATOR)).isEmpty();
    }

    @Test
    void theWaitEndsAfterHalfAMinute() {
        federation.advance(Duration.ofSeconds(31));

        assertThat(member.find(OPERATOR)).isPresent();
    }
}
