package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Plants a missed wake-up in the real controllers. */
class PropagationAuditTest {
    @ParameterizedTest
    @ValueSource(strings = {"copies", "template-status"})
    void theAuditNamesTheControllerThatMissedAChange(String controller) {
        try (var store = new InMemoryStore()) {
            var fra = new ClusterName("fra");
            PropagationCostTest.create(
                    store,
                    ResourceType.MEMBER_CLUSTERS,
                    json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://a'}}"));
            PropagationCostTest.create(store, ResourceType.DEPLOYMENTS, deployment("web", 1));
            var placement =
                    "{'metadata': {'namespace': 'shop', 'name': 'web-deployment'}, 'spec':"
                        + " {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name':"
                        + " 'web'}, 'replicas': 1, 'clusters': [{'cluster': 'fra', 'replicas':"
                        + " 1}]}}";
            PropagationCostTest.create(store, ResourceType.PLACEMENTS, json(placement));
            var federation =
                    new ModelFederation(
                            store,
                            Map.of(fra, new ModelMember(fra)),
                            Instant.EPOCH.plusSeconds(60));
            federation.advance(Duration.ZERO);
            federation.advance(Duration.ofMinutes(6));
            assertThat(federation.controllersWithMisses()).isEmpty();

            federation.watchesLag = true;
            federation.cutFeedOf(controller);
            var key = new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");
            var edited =
                    store.get(key, ReadConsistency.LOCAL)
                            .orElseThrow()
                            .content()
                            .edit(root -> root.withObject("/spec").put("paused", true));
            var _ = store.write(new Write.Update(key, edited, Optional.empty()));
            federation.advance(Duration.ofMinutes(12));

            assertThat(federation.controllersWithMisses()).containsExactly(controller);
        }
    }
}
