package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.informer.PodIdentity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.desired.FederationFeed;
import dev.portolan.propagation.imports.ImportNames;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberStatusCache;
import dev.portolan.propagation.peers.RemotePeerReconciler;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tests the policies for remote peers in a namespace of which the caches have dropped every object.
 */
class TruncatedNamespacePeersIT {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final Namespace SHOP = Namespace.of("shop");
    private static final Duration INTERVAL = Duration.ofSeconds(16);

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    @AutoClose private final ApiOnlyMember fra = new ApiOnlyMember("fra");
    @AutoClose private final MemberClientFactory clients = new MemberClientFactory(INTERVAL);
    private final LeaderContext leader =
            new LeaderContext(
                    store,
                    (_, _, _, _) -> {},
                    new FederationFeed(),
                    new MemberStatusCache(),
                    new MemberStatusCache(),
                    new FederationUid("ours"),
                    MembersOptions.DEFAULTS,
                    () -> Instant.EPOCH);

    private int generation;

    @Test
    void supplementsFollowTheirPolicyAndThoseOfAFormerFederationGo() {
        ApiOnlyMember.put(store, ResourceType.NAMESPACES, json("{'metadata': {'name': 'shop'}}"));
        List.of(FRA, LON).forEach(this::join);
        putPolicy("web", "ours", Map.of(), "web");
        putPolicy("local", "other", Map.of(), "web");
        putPolicy(
                "web.portolan-gone",
                "former",
                Map.of(ManagedMetadata.DERIVED, "remote-peers", ImportNames.SOURCE_CLUSTER, "gone"),
                "web");
        try (var connection =
                new MemberConnection(FRA, clients.open(fra.url(), fra.credentials()), INTERVAL)) {
            var driver =
                    new VirtualTimeDriver(
                            store,
                            new Term(1),
                            leader.events(),
                            List.of(
                                    FederationFeed.controller(_ -> leader.feed()),
                                    RemotePeerReconciler.of(
                                            _ -> leader,
                                            _ -> connection,
                                            MemberWriteObserver.NONE)));
            driver.advance(INTERVAL);

            leader.views().updateIfPresent(FRA, view -> view.withTruncatedNamespaces(Set.of(SHOP)));
            driver.advance(INTERVAL);
            assertThat(connection.list(ResourceType.NETWORK_POLICIES, SHOP, Map.of()))
                    .map(Document::name)
                    .containsOnly("local", "web", "web.portolan-lon");

            putPolicy("web", "ours", Map.of(), "nobody");
            driver.advance(INTERVAL);
            assertThat(connection.list(ResourceType.NETWORK_POLICIES, SHOP, Map.of()))
                    .map(Document::name)
                    .containsOnly("local", "web");
        }
    }

    private void join(ClusterName member) {
        ApiOnlyMember.put(
                store,
                ResourceType.MEMBER_CLUSTERS,
                json(
                        "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://x:1', 'podNetwork': 'flat'}}"
                                .formatted(member)));
        leader.views()
                .put(
                        leader.views()
                                .view(member)
                                .withObserved(true)
                                .withHealth(
                                        MemberHealth.of(
                                                true, "MemberAnswers", "", ProbeLiveness.ANSWERING))
                                .withPods(
                                        Map.of(
                                                new ResourceKey(
                                                        ResourceType.DEPLOYMENTS, SHOP, "web"),
                                                List.of(new PodIdentity("app=web", "10.0.0.1")))));
    }

    private void putPolicy(
            String name, String federation, Map<String, String> labels, String admitted) {
        fra.put(
                ResourceType.NETWORK_POLICIES,
                json("""
                {'apiVersion': 'networking.k8s.io/v1', 'kind': 'NetworkPolicy',
                 'metadata': {'namespace': 'shop', 'name': '%1$s', 'uid': '%1$s', 'generation': %4$d, 'labels': %2$s},
                 'spec': {'podSelector': {}, 'policyTypes': ['Ingress'], 'ingress': [{'from': [{'podSelector': {'matchLabels': {'app': '%3$s'}}}]}]}}
                """
                                .formatted(name, Json.tree(labels), admitted, ++generation))
                        .edit(root ->
                                ManagedMetadata.stampInPlace(root, new FederationUid(federation))));
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }
}
