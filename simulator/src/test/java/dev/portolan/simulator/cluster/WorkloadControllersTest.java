package dev.portolan.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

class WorkloadControllersTest {
    private static final Duration CONVERGENCE_TIME = Duration.ofSeconds(10);

    @TempDir Path directory;
    private VirtualTimeMember member;

    @BeforeEach
    void start() {
        member = VirtualTimeMember.withTwoNodes(directory);
    }

    @Test
    void deploymentPodsRunAfterStartDelay() {
        member.apply(deployment("web", 3, "web:1", "100m"));
        assertThat(member.list(ResourceType.PODS)).hasSize(3).noneMatch(PodFields::isRunning);
        assertThat(member.list(ResourceType.PODS))
                .noneMatch(pod -> PodFields.nodeName(pod).isEmpty());

        member.advance(Duration.ofMillis(900));
        assertThat(member.list(ResourceType.PODS)).noneMatch(PodFields::isRunning);

        member.advance(Duration.ofMillis(200));
        assertThat(member.list(ResourceType.PODS)).allMatch(PodFields::isReady);
        assertThat(member.list(ResourceType.PODS).stream().map(PodFields::podIp))
                .doesNotHaveDuplicates()
                .allMatch(address -> address.startsWith("10.141."));
        StoredObject web = member.get(ResourceType.DEPLOYMENTS, "web");
        assertThat(web.content().at("status", "readyReplicas").asInt()).isEqualTo(3);
        assertThat(web.content().at("status", "observedGeneration").asInt()).isEqualTo(1);
        assertThat(ObjectFields.conditionStatus(web.content(), "Available")).isEqualTo("True");
    }

    @Test
    void rollingUpdateRespectsMaxSurgeAndMaxUnavailable() {
        member.apply(deployment("web", 4, "web:1", "100m"));
        member.advance(CONVERGENCE_TIME);
        member.apply(deployment("web", 4, "web:2", "100m"));
        int minReady = 4;
        int maxActive = 4;
        for (int i = 0; i < 100; i++) {
            member.advance(Duration.ofMillis(100));
            List<StoredObject> active =
                    member.list(ResourceType.PODS).stream().filter(PodFields::isActive).toList();
            minReady = Math.min(minReady, (int) active.stream().filter(PodFields::isReady).count());
            maxActive = Math.max(maxActive, active.size());
        }
        assertThat(minReady).isEqualTo(3);
        assertThat(maxActive).isEqualTo(5);
        assertThat(member.list(ResourceType.PODS))
                .hasSize(4)
                .allMatch(pod -> image(pod).equals("web:2"));
        StoredObject web = member.get(ResourceType.DEPLOYMENTS, "web");
        assertThat(web.content().at("status", "updatedReplicas").asInt()).isEqualTo(4);
        assertThat(member.list(ResourceType.REPLICA_SETS)).hasSize(2);
    }

    @Test
    void deletingADeploymentCascadesToReplicaSetsAndPods() {
        member.apply(deployment("web", 2, "web:1", "100m"));
        member.advance(CONVERGENCE_TIME);
        member.delete(member.get(ResourceType.DEPLOYMENTS, "web"));
        member.advance(CONVERGENCE_TIME);
        assertThat(member.list(ResourceType.REPLICA_SETS)).isEmpty();
        assertThat(member.list(ResourceType.PODS)).isEmpty();
    }

    @Test
    void unschedulablePodReportsWhyAndIsRemovedFirstOnScaleDown() {
        member.apply(deployment("large", 3, "large:1", "3"));
        member.advance(CONVERGENCE_TIME);
        List<StoredObject> pods = member.list(ResourceType.PODS);
        assertThat(pods.stream().filter(PodFields::isReady)).hasSize(2);
        StoredObject pending =
                pods.stream().filter(pod -> !PodFields.isReady(pod)).findFirst().orElseThrow();
        assertThat(
                        pending.content()
                                .items("status", "conditions")
                                .getFirst()
                                .path("message")
                                .asText())
                .isEqualTo("0/2 nodes are available: 2 Insufficient cpu.");

        member.apply(deployment("large", 2, "large:1", "3"));
        member.advance(CONVERGENCE_TIME);
        assertThat(member.list(ResourceType.PODS)).hasSize(2).allMatch(PodFields::isReady);
    }

    @Test
    void nodeSelectorRestrictsPodToMatchingNodes() {
        member.apply(
                """
                {apiVersion: v1, kind: Pod, metadata: {name: picky}, spec: {
                  nodeSelector: {topology.kubernetes.io/zone: eu-central-1b},
                  containers: [{name: main, image: busybox}]}}
                """);
        assertThat(PodFields.nodeName(member.get(ResourceType.PODS, "picky")))
                .isEqualTo("test-node-1");
    }

    @Test
    void statefulSetStartsPodsInOrderWithOneClaimEach() {
        member.apply(statefulSet("db", 3));
        assertThat(member.names(ResourceType.PODS)).containsExactly("db-0");
        member.advance(Duration.ofMillis(1500));
        assertThat(member.names(ResourceType.PODS)).containsExactly("db-0", "db-1");
        member.advance(CONVERGENCE_TIME);
        assertThat(member.names(ResourceType.PODS)).containsExactly("db-0", "db-1", "db-2");
        assertThat(member.names(ResourceType.VOLUME_CLAIMS))
                .containsExactly("data-db-0", "data-db-1", "data-db-2");
        StoredObject db = member.get(ResourceType.STATEFUL_SETS, "db");
        assertThat(db.content().at("status", "readyReplicas").asInt()).isEqualTo(3);
        assertThat(db.content().text("status", "currentRevision"))
                .isEqualTo(db.content().text("status", "updateRevision"))
                .isEqualTo(
                        member.get(ResourceType.PODS, "db-0")
                                .content()
                                .labels()
                                .get("controller-revision-hash"));

        member.apply(statefulSet("db", 1));
        member.advance(CONVERGENCE_TIME);
        assertThat(member.names(ResourceType.PODS)).containsExactly("db-0");
        assertThat(member.list(ResourceType.VOLUME_CLAIMS)).hasSize(3);
    }

    @Test
    void daemonSetRunsOnEveryMatchingNode() {
        member.apply(
                """
                {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {
                  selector: {matchLabels: {app: agent}},
                  template: {metadata: {labels: {app: agent}},
                    spec: {containers: [{name: main, image: agent}]}}}}
                """);
        member.advance(CONVERGENCE_TIME);
        Set<String> nodes = new HashSet<>();
        member.list(ResourceType.PODS).forEach(pod -> nodes.add(PodFields.nodeName(pod)));
        assertThat(nodes).containsExactlyInAnyOrder("test-node-0", "test-node-1");
        StoredObject agent = member.get(ResourceType.DAEMON_SETS, "agent");
        assertThat(agent.content().at("status", "numberReady").asInt()).isEqualTo(2);
    }

    @Test
    void aJobRunsUntilEnoughOfItsPodsHaveSucceeded() {
        member.apply(
                """
                {apiVersion: batch/v1, kind: Job, metadata: {name: load}, spec: {
                  parallelism: 2, completions: 3,
                  template: {spec: {restartPolicy: Never, containers: [{name: main, image: load}]}}}}
                """);
        assertThat(member.list(ResourceType.PODS)).hasSize(2);
        member.advance(CONVERGENCE_TIME);
        StoredObject job = member.get(ResourceType.JOBS, "load");
        assertThat(job.content().at("status", "succeeded").asInt()).isEqualTo(3);
        assertThat(ObjectFields.conditionStatus(job.content(), "Complete")).isEqualTo("True");
        assertThat(member.list(ResourceType.PODS)).hasSize(3).allMatch(PodFields::isTerminal);
    }

    @Test
    void podsRestartAfterPowerLoss() {
        member.apply(deployment("web", 1, "web:1", "100m"));
        member.advance(CONVERGENCE_TIME);
        member.losePower();
        assertThat(member.list(ResourceType.PODS)).noneMatch(PodFields::isRunning);
        member.advance(CONVERGENCE_TIME);
        StoredObject pod = member.list(ResourceType.PODS).getFirst();
        assertThat(PodFields.isReady(pod)).isTrue();
        assertThat(
                        pod.content()
                                .items("status", "containerStatuses")
                                .getFirst()
                                .path("restartCount")
                                .asInt())
                .isEqualTo(1);
    }

    @Test
    void deletingANamespaceDeletesItsContents() {
        member.apply(deployment("web", 2, "web:1", "100m"));
        member.apply(statefulSet("db", 1));
        member.advance(CONVERGENCE_TIME);
        member.edit(
                member.get(ResourceType.NAMESPACES, "shop"),
                root ->
                        root.withObject("/metadata")
                                .put("deletionTimestamp", "2026-03-01T08:00:30Z"));
        member.advance(CONVERGENCE_TIME);
        assertThat(member.names(ResourceType.NAMESPACES)).doesNotContain("shop");
        assertThat(member.list(ResourceType.PODS)).isEmpty();
        assertThat(member.list(ResourceType.VOLUME_CLAIMS)).isEmpty();
    }

    @Test
    void foregroundDeletionRemovesDependentsAndOwner() {
        member.apply(deployment("web", 1, "web:1", "100m"));
        member.advance(CONVERGENCE_TIME);
        member.edit(
                member.get(ResourceType.DEPLOYMENTS, "web"),
                root ->
                        root.withObject("/metadata")
                                .put("deletionTimestamp", "2026-03-01T08:00:10Z")
                                .putArray("finalizers")
                                .add("foregroundDeletion"));
        member.advance(CONVERGENCE_TIME);
        assertThat(member.list(ResourceType.PODS)).isEmpty();
        assertThat(member.list(ResourceType.DEPLOYMENTS)).isEmpty();
    }

    @Test
    void anOrphaningDeletionLeavesThePodsRunning() {
        member.apply(deployment("web", 1, "web:1", "100m"));
        member.advance(CONVERGENCE_TIME);
        member.edit(
                member.list(ResourceType.REPLICA_SETS).getFirst(),
                root ->
                        root.withObject("/metadata")
                                .put("deletionTimestamp", "2026-03-01T08:00:10Z")
                                .putArray("finalizers")
                                .add("orphan"));
        assertThat(
                        member.list(ResourceType.PODS).stream()
                                .filter(pod ->
                                        pod.content()
                                                .items("metadata", "ownerReferences")
                                                .isEmpty()))
                .hasSize(1);
    }

    @Test
    void convergedClusterMakesNoWrites() {
        member.apply(deployment("web", 2, "web:1", "100m"));
        member.apply(statefulSet("db", 2));
        member.advance(CONVERGENCE_TIME);
        var before = member.store.revision();
        member.advance(Duration.ofHours(1));
        assertThat(member.store.revision()).isEqualTo(before);
    }

    @Test
    void schedulerPrefersNodeWithMostFreeCpu() {
        member =
                new VirtualTimeMember(
                        directory, NodeGroup.of("small", 1, 2, 8), NodeGroup.of("big", 1, 8, 32));
        member.apply(deployment("web", 1, "web:1", "1"));
        assertThat(PodFields.nodeName(member.list(ResourceType.PODS).getFirst()))
                .isEqualTo("test-node-1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicasets.apps", "statefulsets.apps", "jobs.batch"})
    void boundsThePodsOfOneWorkload(String type) {
        member.store.write(
                Write.create(
                        new ResourceKey(ResourceType.parse(type), VirtualTimeMember.SHOP, "huge"),
                        Document.parse(
"""
{"metadata": {"namespace": "shop", "name": "huge", "uid": "1"},
 "spec": {"replicas": 20000, "parallelism": 20000,
   "podManagementPolicy": "Parallel", "template": {"spec": {}}}}
""")));
        var pass = new ControllerPass(ControllerSnapshot.of(member.store), Instant.EPOCH);

        List.of(new ReplicaSetController(), new StatefulSetController(), new JobController())
                .forEach(controller -> controller.reconcileAll(pass));

        assertThat(pass.effects())
                .as("the pods and one status")
                .hasSize(WorkloadCounts.MAX_PODS + 1);
    }

    private static String image(StoredObject pod) {
        return pod.content().items("spec", "containers").getFirst().path("image").asText();
    }

    static String deployment(String name, int replicas, String image, String cpu) {
        return """
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: %1$s}, spec: {
          replicas: %2$d, selector: {matchLabels: {app: %1$s}},
          template: {metadata: {labels: {app: %1$s}}, spec: {containers: [{
            name: main, image: "%3$s", ports: [{name: http, containerPort: 8080}],
            resources: {requests: {cpu: "%4$s", memory: 64Mi}}}]}}}}
        """
                .formatted(name, replicas, image, cpu);
    }

    static String statefulSet(String name, int replicas) {
        return """
        {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: %1$s}, spec: {
          replicas: %2$d, serviceName: %1$s, selector: {matchLabels: {app: %1$s}},
          template: {metadata: {labels: {app: %1$s}},
            spec: {containers: [{name: main, image: postgres}]}},
          volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce],
            resources: {requests: {storage: 10Gi}}}}]}}
        """
                .formatted(name, replicas);
    }
}
