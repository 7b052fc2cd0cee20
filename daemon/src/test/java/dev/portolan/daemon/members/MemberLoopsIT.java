package dev.portolan.daemon.members;

import static dev.portolan.daemon.members.ShopManifests.configMap;
import static dev.portolan.daemon.members.ShopManifests.deployment;
import static dev.portolan.daemon.members.ShopManifests.service;
import static dev.portolan.daemon.members.ShopManifests.slice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.runtime.MembersRuntime;

import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tests the loops that connect to a member cluster, propagate objects and collect status, against
 * an {@link ApiOnlyMember}. No scheduler runs, so the tests write Placements themselves. The
 * template is the Deployment in the control cluster, which receives the status of its copy in the
 * member.
 */
@Timeout(90)
class MemberLoopsIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(15);
    private static final ClusterName FRA = new ClusterName("fra");

    private final InMemoryStore federation = new InMemoryStore();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private ApiOnlyMember fra;
    private MembersRuntime runtime;

    @BeforeEach
    void start() {
        fra = new ApiOnlyMember("fra");
        fra.put(
                ResourceType.NODES,
                Document.parse(
                        """
                        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1", "uid": "n1"},
                         "status": {"allocatable": {"cpu": "4", "memory": "16Gi", "pods": "110"},
                                    "conditions": [{"type": "Ready", "status": "True"}]}}
                        """));
        runtime =
                MembersRuntime.start(
                        new ControllerRuntime.Ports(
                                federation,
                                Leadership.always(new Term(3)),
                                (object, severity, reason, message) ->
                                        events.add(reason + ": " + message)),
                        federation,
                        MemberWriteObserver.NONE,
                        MembersRuntime.Extensions.NONE,
                        MembersOptions.DEMO,
                        new FederationUid("the-federation"),
                        InstantSource.system());
    }

    @AfterEach
    void stop() {
        runtime.close();
        fra.close();
        federation.close();
    }

    @Test
    void connectsToMemberAndCollectsInventory() {
        fra.join(federation);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> member().isReady() && !member().status().apis().isEmpty());
        MemberCluster.Status status = member().status();
        assertThat(status.kubernetesVersion()).startsWith("v1.");
        assertThat(status.apis()).contains("apps/v1/Deployment", "v1/Service");
        assertThat(status.allocatable().cpu().value()).isEqualTo(4000);
        assertThat(status.nodeShapes()).hasSize(1);
    }

    @Test
    void reportsInvalidCredentialsAndConnectsOnceTheyAreFixed() {
        fra.join(federation);
        ApiOnlyMember.put(federation, ResourceType.SECRETS, fra.secret("somebody-elses-token"));
        await().atMost(AWAIT_TIMEOUT)
                .until(
                        () -> readyCondition().map(Condition::reason),
                        Optional.of("CredentialsInvalid")::equals);
        Document broken =
                fra.secret("x")
                        .edit(root -> root.withObject("/data").put("ca.crt", "bm90IGEgY2VydA=="));
        ApiOnlyMember.put(federation, ResourceType.SECRETS, broken);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> events.stream().anyMatch(event -> event.contains("key ca.crt")));
        fra.join(federation);
        await().atMost(AWAIT_TIMEOUT).until(() -> member().isReady());
    }

    @Test
    void connectsWithKubeconfigAndDisconnectsWhenItBecomesInvalid() {
        fra.join(federation);
        ApiOnlyMember.put(federation, ResourceType.SECRETS, fra.kubeconfigSecret());
        Document withoutEndpoint =
                federation
                        .get(MemberCluster.key(FRA), ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content()
                        .edit(root -> root.withObject("/spec").remove("endpoint"));
        ApiOnlyMember.put(federation, ResourceType.MEMBER_CLUSTERS, withoutEndpoint);
        await().atMost(AWAIT_TIMEOUT).until(() -> member().isReady());

        ApiOnlyMember.put(federation, ResourceType.SECRETS, fra.kubeconfigSecret("contexts: ["));
        awaitInvalidKubeconfig(", line 1, column 12 is not YAML");
        ApiOnlyMember.put(federation, ResourceType.SECRETS, fra.kubeconfigSecret("contexts: []"));
        awaitInvalidKubeconfig(" has no contexts: it needs one that names a cluster and a user");
        assertThat(events).filteredOn(event -> event.startsWith("KubeconfigInvalid: ")).hasSize(2);
        Assertions.assertThatExceptionOfType(MemberException.class)
                .isThrownBy(() -> runtime.port().apply(FRA, configMap(), new Term(3)));

        ApiOnlyMember.put(federation, ResourceType.SECRETS, fra.kubeconfigSecret());
        await().atMost(AWAIT_TIMEOUT).until(() -> member().isReady());
    }

    private void awaitInvalidKubeconfig(String problem) {
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(readyCondition())
                                .get()
                                .returns(false, Condition::isTrue)
                                .returns("KubeconfigInvalid", Condition::reason)
                                .extracting(Condition::message)
                                .asString()
                                .startsWith(
                                        "Secret portolan-system/member-fra, key kubeconfig"
                                                + problem));
    }

    @Test
    void propagatesWorkloadWithDependenciesAndCollectsStatus() {
        fra.join(federation);
        ApiOnlyMember.put(federation, ResourceType.CONFIG_MAPS, configMap());
        ApiOnlyMember.put(federation, ResourceType.SERVICES, service());
        ApiOnlyMember.put(federation, ResourceType.DEPLOYMENTS, deployment(5));
        place(2);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> fra.find(ResourceType.DEPLOYMENTS, "shop", "web").isPresent());
        Document live = fra.find(ResourceType.DEPLOYMENTS, "shop", "web").orElseThrow();
        assertThat(live.at("spec", "replicas").asInt()).isEqualTo(2);
        assertThat(live.labels()).containsEntry("portolan.dev/federation", "the-federation");
        assertThat(live.annotations()).containsEntry("portolan.dev/term", "3");
        assertThat(fra.find(ResourceType.CONFIG_MAPS, "shop", "settings")).isPresent();

        long generation = live.at("metadata", "generation").asLong();
        fra.put(
                ResourceType.DEPLOYMENTS,
                live.edit(root ->
                        root.withObject("/status")
                                .put("observedGeneration", generation)
                                .put("replicas", 2)
                                .put("readyReplicas", 2)
                                .put("updatedReplicas", 2)
                                .put("availableReplicas", 2)));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> template().at("status", "readyReplicas").asInt() == 2);
        assertThat(template().at("status", "observedGeneration").asInt()).isEqualTo(1);
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        condition(placement(), Placement.APPLIED)
                                .filter(Condition::isTrue)
                                .isPresent());
        assertThat(placement().status().clusters().getFirst().ready()).isEqualTo(2);
        assertThat(condition(placement(), Placement.HEALTHY).orElseThrow().message())
                .isEqualTo("2 of 2 replicas are ready");

        long generationBefore = deploymentGeneration();
        await().pollDelay(Duration.ofSeconds(1)).atMost(AWAIT_TIMEOUT).until(() -> true);
        assertThat(deploymentGeneration())
                .as("a status change does not trigger another apply")
                .isEqualTo(generationBefore);
    }

    @Test
    void reportsEndpointsAsTheyChangeAndImportsThem() {
        fra.join(federation);
        ApiOnlyMember.put(federation, ResourceType.SERVICES, service());
        ApiOnlyMember.put(federation, ResourceType.DEPLOYMENTS, deployment(1));
        ApiOnlyMember.put(
                federation,
                ResourceType.SERVICE_EXPORTS,
                Document.parse(
                        """
                        {"apiVersion": "multicluster.x-k8s.io/v1alpha1", "kind": "ServiceExport",
                         "metadata": {"namespace": "shop", "name": "web", "uid": "e1"}}
                        """));
        place(1);
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> fra.find(ResourceType.SERVICES, "shop", "web").isPresent());
        fra.put(
                ResourceType.SERVICES,
                fra.find(ResourceType.SERVICES, "shop", "web")
                        .orElseThrow()
                        .edit(root -> root.withObject("/spec").put("clusterIP", "10.41.0.7")));
        await().atMost(AWAIT_TIMEOUT).until(() -> memberService().isPresent());
        fra.put(ResourceType.ENDPOINT_SLICES, slice("10.141.0.1"));
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        memberService()
                                .filter(service -> service.spec().readyEndpoints() == 1)
                                .isPresent());
        fra.put(ResourceType.ENDPOINT_SLICES, slice("10.141.0.2"));
        await().pollInterval(Duration.ofMillis(5))
                .atMost(AWAIT_TIMEOUT)
                .until(() ->
                        memberService()
                                .filter(service ->
                                        service.spec()
                                                .endpoints()
                                                .getFirst()
                                                .address()
                                                .equals("10.141.0.2"))
                                .isPresent());
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        fra.find(ResourceType.SERVICES, "shop", "portolan-import-web").isPresent());
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        federation
                                .get(
                                        new ResourceKey(
                                                ResourceType.SERVICE_IMPORTS,
                                                Namespace.of("shop"),
                                                "web"),
                                        ReadConsistency.LOCAL)
                                .filter(stored ->
                                        stored.content()
                                                .text("spec", "type")
                                                .equals("ClusterSetIP"))
                                .isPresent());
    }

    @Test
    void leavesUnmanagedObjectsAndDeletesObjectsNoLongerPlaced() {
        fra.join(federation);
        fra.put(ResourceType.CONFIG_MAPS, configMap());
        ApiOnlyMember.put(federation, ResourceType.CONFIG_MAPS, configMap());
        ApiOnlyMember.put(federation, ResourceType.DEPLOYMENTS, deployment(1));
        place(1);
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        placement().status().clusters().stream()
                                .anyMatch(status ->
                                        status.message()
                                                .contains("is not managed by this federation")));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> events.stream().anyMatch(event -> event.startsWith("NotApplied")));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> fra.find(ResourceType.DEPLOYMENTS, "shop", "web").isPresent());

        StoredObject placement =
                federation.get(placementKey(), ReadConsistency.LOCAL).orElseThrow();
        federation.write(
                new Write.Update(
                        placement.key(),
                        placement
                                .content()
                                .edit(root ->
                                        root.withObject("/spec")
                                                .put("replicas", 0)
                                                .putArray("clusters")),
                        Optional.empty()));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> fra.find(ResourceType.DEPLOYMENTS, "shop", "web").isEmpty());
        assertThat(fra.find(ResourceType.CONFIG_MAPS, "shop", "settings")).isPresent();
    }

    /**
     * Each object in a member records the Raft term of the leader that wrote it, so that a deposed
     * leader cannot overwrite it.
     */
    @Test
    void rejectsWriteFromLowerTerm() {
        fra.join(federation);
        await().atMost(AWAIT_TIMEOUT).until(() -> member().isReady());
        runtime.port().apply(FRA, configMap(), new Term(7));
        Assertions.assertThatExceptionOfType(MemberException.class)
                .isThrownBy(() -> runtime.port().apply(FRA, configMap(), new Term(6)))
                .matches(e -> e.reason() == MemberException.Reason.FENCED)
                .withMessageContaining("term 7");
        Assertions.assertThatExceptionOfType(MemberException.class)
                .isThrownBy(() ->
                        runtime.port().apply(new ClusterName("nowhere"), configMap(), new Term(8)))
                .matches(e -> e.reason() == MemberException.Reason.UNREACHABLE);
    }

    @Test
    void unreachableMemberIsNotReadyUntilItReturns() {
        fra.join(federation);
        await().atMost(AWAIT_TIMEOUT).until(() -> member().isReady());
        fra.close();
        await().atMost(AWAIT_TIMEOUT)
                .until(
                        () -> readyCondition().map(Condition::reason),
                        Optional.of("Unreachable")::equals);
        assertThat(events).anyMatch(event -> event.startsWith("Unreachable"));
        fra = new ApiOnlyMember("fra");
        fra.join(federation);
        await().atMost(AWAIT_TIMEOUT).until(() -> member().isReady());
    }

    private long deploymentGeneration() {
        return fra.find(ResourceType.DEPLOYMENTS, "shop", "web")
                .orElseThrow()
                .at("metadata", "generation")
                .asLong();
    }

    private MemberCluster member() {
        return MemberCluster.read(
                federation
                        .get(MemberCluster.key(FRA), ReadConsistency.LOCAL)
                        .orElseThrow()
                        .content());
    }

    private Optional<Condition> readyCondition() {
        return member().status().conditions().stream()
                .filter(condition -> condition.type().equals(MemberCluster.READY))
                .findFirst();
    }

    private Document template() {
        return federation
                .get(
                        new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web"),
                        ReadConsistency.LOCAL)
                .orElseThrow()
                .content();
    }

    private Optional<MemberService> memberService() {
        return federation
                .get(MemberService.key(Namespace.of("shop"), "web", FRA), ReadConsistency.LOCAL)
                .map(stored -> MemberService.read(stored.content()));
    }

    private static ResourceKey placementKey() {
        return new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), "web-deployment");
    }

    private Placement placement() {
        return Placement.read(
                federation.get(placementKey(), ReadConsistency.LOCAL).orElseThrow().content());
    }

    private static Optional<Condition> condition(Placement placement, String type) {
        return placement.status().conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst();
    }

    private void place(int replicas) {
        ApiOnlyMember.put(
                federation,
                ResourceType.PLACEMENTS,
                Document.parse(
                        """
                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "Placement",
                         "metadata": {"namespace": "shop", "name": "web-deployment", "uid": "p1"},
                         "spec": {"workload": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
                                  "replicas": %d, "request": {"cpu": "100m", "pods": "1"},
                                  "clusters": [{"cluster": "fra", "replicas": %d}],
                                  "dependencies": [{"group": "", "plural": "configmaps", "name": "settings"},
                                                   {"group": "", "plural": "services", "name": "web"}]}}
                        """
                                .formatted(replicas, replicas)));
    }
}
