package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Tests the first status of a Deployment that fra has, while its copy in the slow ams is on its
 * way.
 */
class FirstStatusTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName AMS = new ClusterName("ams");
    private static final ResourceKey PLACEMENT =
            new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), "web-deployment");

    private final InMemoryStore store = new InMemoryStore();
    private final ModelMember fra = new ModelMember(FRA);
    private final ModelMember ams = new ModelMember(AMS);
    private final ModelFederation federation;

    FirstStatusTest() {
        for (String member : List.of("fra", "ams")) {
            PropagationCostTest.create(
                    store,
                    ResourceType.MEMBER_CLUSTERS,
                    json(
                            "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://a'}}"
                                    .formatted(member)));
        }
        federation = new ModelFederation(store, Map.of(FRA, fra, AMS, ams), Instant.EPOCH);
        federation.watchesLag = true;
        federation.advance(Duration.ZERO);
        federation.stalledWatches.add(AMS);
        PropagationCostTest.create(store, ResourceType.DEPLOYMENTS, deployment("web", 2));
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-deployment'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web'}, 'replicas': 2,
                                  'clusters': [{'cluster': 'ams', 'replicas': 1}, {'cluster': 'fra', 'replicas': 1}]}}
                        """));
        federation.advance(Duration.ZERO);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void waitsForTheLastCopy() {
        assertThat(messagesAfter(Duration.ofSeconds(10))).isEmpty();

        federation.stalledWatches.clear();

        assertThat(messagesAfter(Duration.ZERO)).contains("every cluster has the newest template");
    }

    @Test
    void reportsThePodsOfAnotherMemberAtOnce() {
        fra.runControllers();

        assertThat(messagesAfter(Duration.ZERO)).contains("1 of 2 replicas are ready");
    }

    @Test
    void reportsAMemberThatIsNotReadyAtOnce() {
        fra.toggleReady();

        assertThat(messagesAfter(Duration.ZERO)).contains("not yet applied to: ams");
    }

    @Test
    void namesTheSlowMemberAfterAMinute() {
        assertThat(messagesAfter(Duration.ofMinutes(1))).contains("not yet applied to: ams");
    }

    private List<String> messagesAfter(Duration time) {
        federation.advance(time);
        return Placement.read(store.get(PLACEMENT, ReadConsistency.LOCAL).orElseThrow().content())
                .status()
                .conditions()
                .stream()
                .map(Condition::message)
                .toList();
    }
}
