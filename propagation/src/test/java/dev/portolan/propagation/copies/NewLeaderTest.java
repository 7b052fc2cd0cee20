package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Tests a leader that takes over while a workload moves from ams to fra, and sees fra first. */
class NewLeaderTest {
    private static final ClusterName AMS = new ClusterName("ams");
    private static final ClusterName FRA = new ClusterName("fra");

    @AutoClose private final InMemoryStore store = new InMemoryStore();

    @ParameterizedTest
    @CsvSource({
        "batch, Job, emptyDir, ams, true",
        "apps, Deployment, persistentVolumeClaim, ams, true",
        "apps, Deployment, emptyDir, ams, false",
        "batch, Job, emptyDir, fra, false"
    })
    void whatMustNotRunTwiceWaitsUntilItsFormerMemberIsSeen(
            String group, String kind, String volume, String former, boolean waits) {
        String singular = kind.toLowerCase(Locale.ROOT);
        var key =
                new ResourceKey(new ResourceType(group, singular + "s"), Namespace.of("shop"), "a");
        PropagationCostTest.create(store, ResourceType.MEMBER_CLUSTERS, aCluster("ams").document());
        PropagationCostTest.create(store, ResourceType.MEMBER_CLUSTERS, aCluster("fra").document());
        PropagationCostTest.create(
                store,
                key.type(),
                json(
"""
{'apiVersion': '%s/v1', 'kind': '%s', 'metadata': {'namespace': 'shop', 'name': 'a'},
 'spec': {'template': {'spec': {'volumes': [{'%s': {'claimName': 'data'}}]}}}}
"""
                                .formatted(group, kind, volume)));
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENTS,
                json(
"""
{'metadata': {'namespace': 'shop', 'name': 'a-%s'},
 'spec': {'workload': {'apiVersion': '%s/v1', 'kind': '%s', 'name': 'a'},
   'replicas': 1, 'clusters': [{'cluster': 'fra', 'replicas': 1}]},
 'status': {'history': [{'at': '1970-01-01T00:00:00Z',
   'clusters': [{'cluster': '%s', 'replicas': 1}]}]}}
"""
                                .formatted(singular, group, kind, former)));
        var fra = new ModelMember(FRA);
        var federation =
                new ModelFederation(
                        store, Map.of(FRA, fra, AMS, new ModelMember(AMS)), Instant.EPOCH);

        federation.stalledWatches.add(AMS);
        federation.advance(Duration.ZERO);
        assertThat(fra.keys().contains(key)).isNotEqualTo(waits);

        federation
                .leader
                .views()
                .put(
                        federation
                                .leader
                                .views()
                                .view(AMS)
                                .withTruncatedNamespaces(Set.of(key.namespace())));
        federation.stalledWatches.clear();
        federation.advance(Duration.ZERO);
        federation.advance(Duration.ofSeconds(1));
        assertThat(fra.keys().contains(key))
                .as("while the cache of ams lacks pods of the namespace")
                .isNotEqualTo(waits);

        federation
                .leader
                .views()
                .updateIfPresent(AMS, view -> view.withTruncatedNamespaces(Set.of()));
        federation.advance(Duration.ZERO);
        federation.advance(Duration.ofSeconds(1));
        assertThat(fra.keys()).contains(key);
    }
}
