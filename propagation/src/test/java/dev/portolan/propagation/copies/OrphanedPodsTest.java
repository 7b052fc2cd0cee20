package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ControlFinding;
import dev.portolan.propagation.observe.ModelMember;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Tests the orphaned pods in lon of a workload that is applied again, and placed only in fra. */
class OrphanedPodsTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ResourceKey DEPLOYMENT = key(ResourceType.DEPLOYMENTS);
    private static final ResourceKey STATEFUL_SET = key(ResourceType.STATEFUL_SETS);
    private static final String FROM_COPY = "'portolan.dev/content': '0123'";
    private static final String IN_FRA = "{'cluster': 'fra', 'replicas': 2}";

    private final InMemoryStore store = new InMemoryStore();
    private final ModelMember fra = new ModelMember(FRA);
    private final ModelMember lon = new ModelMember(LON);
    private final ModelFederation federation;
    private String policy = "PlacementPolicy shop/any";

    OrphanedPodsTest() {
        for (ClusterName name : List.of(FRA, LON)) {
            PropagationCostTest.create(
                    store,
                    ResourceType.MEMBER_CLUSTERS,
                    json(
                            "{'metadata': {'name': '%s'}, 'spec': {'endpoint': 'https://a'}}"
                                    .formatted(name)));
        }
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENT_POLICIES,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'any'}, 'status': {'author': {'user': 'root', 'groups': ['system:masters']}},
                         'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}, {'apiVersion': 'apps/v1', 'kind': 'StatefulSet'}]}}
                        """));
        federation = new ModelFederation(store, Map.of(FRA, fra, LON, lon), Instant.EPOCH);
        federation.watchesLag = true;
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    @Test
    void aCopyWithoutReplicasAdoptsThemOnceTheirSuccessorsAreReady() {
        putReplicaSet("web", FROM_COPY, "");
        place(DEPLOYMENT, "Deployment", "", IN_FRA);
        assertThat(lon.find(DEPLOYMENT)).isEmpty();
        assertThat(finding(DEPLOYMENT)).contains("orphaned pods");

        startPodsInFra();
        assertThat(lon.find(DEPLOYMENT).orElseThrow().text("spec", "replicas")).isEqualTo("0");

        putReplicaSet(
                "web",
                FROM_COPY,
                "{'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'web', 'controller':"
                        + " true}");
        federation.advance(Duration.ZERO);
        assertThat(federation.writes)
                .filteredOn(
                        write -> write.startsWith("lon") && write.endsWith(DEPLOYMENT.toString()))
                .containsExactly("lon: APPLY " + DEPLOYMENT, "lon: DELETE " + DEPLOYMENT);
    }

    @Test
    void theMembersOwnPodsAndThoseOfAnotherSelectorStay() {
        putReplicaSet("web", "", "");
        putPod("");
        place(DEPLOYMENT, "Deployment", "", IN_FRA);
        place(STATEFUL_SET, "StatefulSet", "", IN_FRA);
        startPodsInFra();
        putReplicaSet("former", FROM_COPY, "");
        federation.advance(Duration.ofMinutes(10));

        assertThat(lon.keys()).doesNotContain(DEPLOYMENT, STATEFUL_SET);
    }

    @Test
    void aStatefulSetStopsThemAndKeepsTheirClaims() {
        putPod(FROM_COPY);
        place(
                STATEFUL_SET,
                "StatefulSet",
                "'persistentVolumeClaimRetentionPolicy': {'whenScaled': 'Delete'},",
                IN_FRA);
        startPodsInFra();

        Document copy = lon.find(STATEFUL_SET).orElseThrow();
        assertThat(copy.text("spec", "replicas")).isEqualTo("0");
        assertThat(copy.text("spec", "persistentVolumeClaimRetentionPolicy", "whenScaled"))
                .isEqualTo("Retain");
    }

    @Test
    void theAdoptingCopyNeedsNoQuota() {
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENT_QUOTAS,
                json(
                        "{'metadata': {'namespace': 'shop', 'name': 'team'}, 'spec': {'hard':"
                                + " {'pods': '2'}}}"));
        putReplicaSet("web", FROM_COPY, "");
        place(DEPLOYMENT, "Deployment", "", IN_FRA);
        startPodsInFra();

        assertThat(lon.keys()).contains(DEPLOYMENT);
    }

    @Test
    void theyStayWhileTheWorkloadFitsNowhere() {
        putPod(FROM_COPY);
        place(
                STATEFUL_SET,
                "StatefulSet",
                "'volumeClaimTemplates': [{'metadata': {'name': 'data'}}],",
                "");

        assertThat(lon.find(STATEFUL_SET)).isEmpty();
        assertThat(finding(STATEFUL_SET)).contains("orphaned pods");
    }

    @Test
    void noCopyAdoptsThemInAMemberThatThePolicyMayNotUse() {
        Map.of(
                        ResourceType.PLACEMENT_POLICIES,
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web'}, 'status': {'author': {'user': 'edda'}},
                         'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment'}]}}
                        """,
                        ResourceType.CLUSTER_ROLES,
                        """
                        {'metadata': {'name': 'place'}, 'rules': [{'verbs': ['place'], 'apiGroups': ['portolan.dev'],
                         'resources': ['memberclusters'], 'resourceNames': ['fra']}]}
                        """,
                        ResourceType.ROLE_BINDINGS,
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'place'},
                         'subjects': [{'kind': 'User', 'name': 'edda'}], 'roleRef': {'kind': 'ClusterRole', 'name': 'place'}}
                        """)
                .forEach((type, object) -> PropagationCostTest.create(store, type, json(object)));
        policy = "PlacementPolicy shop/web";
        putReplicaSet("web", FROM_COPY, "");
        place(DEPLOYMENT, "Deployment", "", IN_FRA);
        startPodsInFra();

        assertThat(fra.keys()).contains(DEPLOYMENT);
        assertThat(lon.keys()).doesNotContain(DEPLOYMENT);
        assertThat(finding(DEPLOYMENT)).contains("lacks the verb \"place\"");
    }

    private void startPodsInFra() {
        fra.runControllers();
        federation.advance(Duration.ZERO);
    }

    private String finding(ResourceKey workload) {
        return federation.leader.views().view(LON).findings().entrySet().stream()
                .filter(entry -> entry.getKey().equals(workload))
                .map(Map.Entry::getValue)
                .map(ControlFinding::message)
                .findAny()
                .orElse("");
    }

    private void putReplicaSet(String app, String annotations, String owner) {
        lon.putReduced(
                ResourceType.REPLICA_SETS,
                json(
                        """
                        {'kind': 'ReplicaSet', 'spec': {'replicas': 1},
                         'metadata': {'namespace': 'shop', 'name': 'web-abc', 'annotations': {%s}, 'ownerReferences': [%s],
                                      'labels': {'app': '%s', 'pod-template-hash': 'abc'}}}
                        """
                                .formatted(annotations, owner, app)));
    }

    private void putPod(String revisionAnnotations) {
        lon.putReduced(
                ResourceType.PODS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-2', 'labels':
                          {'app': 'web', 'statefulset.kubernetes.io/pod-name': 'web-2', 'controller-revision-hash': 'web-abc'}}}
                        """));
        federation.advance(Duration.ZERO);
        lon.putReduced(
                ResourceType.CONTROLLER_REVISIONS,
                json(
                        "{'metadata': {'namespace': 'shop', 'name': 'web-abc', 'annotations': {%s}}}"
                                .formatted(revisionAnnotations)));
    }

    private void place(ResourceKey workload, String kind, String spec, String shares) {
        federation.advance(Duration.ZERO);
        PropagationCostTest.create(
                store,
                workload.type(),
                json(
                        """
                        {'apiVersion': 'apps/v1', 'kind': '%s', 'metadata': {'namespace': 'shop', 'name': 'web'},
                         'spec': {%s 'replicas': 2, 'selector': {'matchLabels': {'app': 'web'}}}}
                        """
                                .formatted(kind, spec)));
        PropagationCostTest.create(
                store,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'web-%s'},
                         'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': '%s', 'name': 'web'}, 'replicas': 2,
                                  'policy': '%s', 'request': {'pods': '1'}, 'clusters': [%s]}}
                        """
                                .formatted(kind.toLowerCase(Locale.ROOT), kind, policy, shares)));
        federation.advance(Duration.ZERO);
    }

    private static ResourceKey key(ResourceType type) {
        return new ResourceKey(type, Namespace.of("shop"), "web");
    }
}
