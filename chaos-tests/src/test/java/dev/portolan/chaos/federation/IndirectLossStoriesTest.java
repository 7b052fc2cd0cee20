package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ReservationAnnotation;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Stories in which another controller would delete data in answer to a harmless-looking write.
 * Everything runs in alpha.
 */
final class IndirectLossStoriesTest {
    private static final Act WATCH = new Act.Wait(15);
    private static final String DATABASES = "/apis/example.org/v1/namespaces/apps/databases";
    private static final ResourceKey DATABASE =
            new ResourceKey(new ResourceType("example.org", "databases"), Manifests.APPS, "db");
    private static final ResourceKey CLAIM =
            new ResourceKey(ResourceType.VOLUME_CLAIMS, Manifests.APPS, "db");
    private static final String DEFINITION =
            """
            {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: databases.example.org},
             spec: {group: example.org, scope: Namespaced, names: {kind: Database, plural: databases}, versions: [
               {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {
                 spec: {type: object, properties: {%s}}}}}}]}}
            """;

    private VirtualFederation federation;
    private VirtualMember alpha;

    @BeforeEach
    void start(@TempDir Path directory) {
        federation = new VirtualFederation(1, directory);
        alpha = federation.member("alpha");
        apply("{apiVersion: v1, kind: Namespace, metadata: {name: apps}}");
    }

    @Test
    void aDefinitionThatIsKeptHoldsUpNoEditOfANewLeader() {
        startDatabase();
        federation.play(new Act.Apply("web"), WATCH);
        alpha.hidePodsFor(Duration.ofHours(1));

        federation.play(new Act.ChangeLeader(1), WATCH, Act.setImage("web", "busybox:2"), WATCH);

        assertThat(alpha.get(Manifests.workload("web")).orElseThrow().content().toJson())
                .contains("busybox:2");
    }

    @Test
    void aNewLeaderStartsNoDeploymentAheadOfItsNetworkPolicy() {
        place("networking.k8s.io/v1", "NetworkPolicy", "alpha");
        alpha.hidePodsFor(Duration.ofSeconds(90));
        federation.play(new Act.ChangeLeader(1), WATCH);

        apply(
                "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {namespace:"
                        + " apps, name: deny}, spec: {podSelector: {}}}");
        federation.play(new Act.Apply("web"), WATCH);
        assertThat(alpha.get(Manifests.workload("web"))).isEmpty();

        federation.play(new Act.Wait(60));
        assertThat(alpha.list(ResourceType.NETWORK_POLICIES)).isNotEmpty();
        assertThat(alpha.get(Manifests.workload("web"))).isPresent();
    }

    @Test
    void aNamespaceStaysAndSaysWhyWhileOneOfItsKindsCannotBeListed() {
        ResourceKey namespace = ResourceKey.of(ResourceType.NAMESPACES, "apps");
        federation.play(new Act.Apply("web"), WATCH);
        alpha.brokenPaths.add("/api/v1/namespaces/apps/persistentvolumeclaims");

        federation.play(new Act.Delete(namespace), new Act.Wait(240));

        assertThat(alpha.get(namespace)).isPresent();
        assertThat(federation.operator.get(MemberCluster.key(alpha.name)).orElseThrow().toJson())
                .contains("NamespacesRetained", "a request has failed");
    }

    @Test
    void aRestoredReservationExpiresWithoutItsWorkload() {
        ResourceKey queue = Manifests.workload("queue");
        for (Document object : Manifests.of("queue")) {
            federation.operator.apply(
                    Manifests.keyOf(object).equals(queue)
                            ? object.edit(root ->
                                    root.withObject("/metadata/annotations")
                                            .put(
                                                    ReservationAnnotation.UNTIL_ANNOTATION,
                                                    "2026-01-01T00:01:00Z"))
                            : object);
        }
        federation.play(
                WATCH,
                new Act.BackUp(),
                new Act.Apply("queue"),
                new Act.Wait(60),
                new Act.Restore(0),
                WATCH);
        assertThat(federation.operator.get(queue)).isPresent();
        federation.play(new Act.Resume(), WATCH);

        assertThat(federation.operator.get(queue)).isEmpty();
        assertThat(LossChecks.runningPods(federation.members, "queue")).isEqualTo(2);
    }

    @Test
    void aVolumeDoesNotReturnToTheReclaimPolicyDelete() {
        String volume =
                """
                {apiVersion: v1, kind: PersistentVolume, metadata: {name: disk}, spec: {persistentVolumeReclaimPolicy: %s,
                 capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /disk}}}
                """;
        place("v1", "PersistentVolume", "alpha");
        assertResumeWaitsFor(volume.formatted("Delete"), volume.formatted("Retain"));
    }

    @Test
    void anAutoscalerOfAMemberDoesNotScaleClaimsAway() {
        String autoscaler =
                """
                {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler,
                 metadata: {name: queue, namespace: apps, annotations: {portolan.dev/per-member: "true"}},
                 spec: {scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: queue}, maxReplicas: 10, %s}}
                """;
        federation.play(new Act.Apply("queue"));
        place("autoscaling/v2", "HorizontalPodAutoscaler", "alpha");
        assertResumeWaitsFor(autoscaler.formatted(""), autoscaler.formatted("minReplicas: 5"));
    }

    @Test
    void anOlderDefinitionPrunesNoField() {
        startDatabase();
        federation.play(new Act.BackUp());
        String newer = DEFINITION.formatted("size: {type: integer}");
        apply(newer);
        federation.operator.patchSpec(DATABASE, "size", 3);
        federation.play(
                WATCH, new Act.Restore(0), WATCH, new Act.TakeOver(), WATCH, new Act.Resume());
        assertThat(control().status().notTakenOver().get(DATABASE.toString()))
                .contains("spec.size");
        assertThat(endangered()).hasSize(2).contains(DATABASE.toString());

        apply(newer);
        federation.play(new Act.TakeOver(), WATCH, new Act.Resume(), WATCH);
        assertThat(control().isPaused()).isFalse();
        assertThat(alpha.get(DATABASE).orElseThrow().content().text("spec", "size")).isEqualTo("3");
    }

    @Test
    void aCopyThatWasDepartingAtTheBackupIsNotRolledBack() {
        startDatabase();
        apply(DEFINITION.formatted("size: {type: integer}"));
        apply(
                """
                {apiVersion: portolan.dev/v1alpha1, kind: ResourceInterpreter, metadata: {name: databases.example.org},
                 spec: {requests: "{'cpu': '1'}", readyReplicas: "0"}}
                """);
        place("example.org/v1", "Database", "beta");
        federation.play(new Act.BackUp());
        federation.operator.patchSpec(DATABASE, "size", 3);
        federation.play(WATCH, new Act.Restore(0), WATCH, new Act.Resume());

        assertThat(alpha.get(DATABASE).orElseThrow().content().text("spec", "size")).isEqualTo("3");
        assertThat(endangered()).containsExactly(DATABASE.toString());
    }

    @Test
    void aCustomResourceThatMovesLeavesItsClaims() {
        startDatabase();
        place("example.org/v1", "Database", "beta");
        federation.play(new Act.Wait(60));
        assertOnlyTheClaimIsLeft();
    }

    @Test
    void anUnjoinLeavesTheClaimsOfACustomResource() {
        startDatabase();
        federation.play(new Act.Unjoin("alpha", Act.Unjoin.Mode.FORCE), WATCH);
        assertOnlyTheClaimIsLeft();
    }

    @Test
    @Tag("long")
    void theVolumeGroupOfAPodThatIsRolledBackEnds() {
        Act settle = new Act.Wait(90);
        federation.play(
                new Act.Apply("orders"),
                settle,
                new Act.BackUp(),
                Act.scale("orders", 2),
                settle,
                new Act.Restore(0),
                new Act.Resume(),
                settle);

        assertThat(federation.members)
                .allMatch(member -> member.list(ResourceType.VOLUME_GROUPS).size() == 1);
        federation.play(Act.scale("orders", 2), settle);
        new Convergence(federation).check(List.of());
    }

    private void assertOnlyTheClaimIsLeft() {
        assertThat(alpha.get(DATABASE)).isEmpty();
        assertThat(alpha.get(CLAIM).orElseThrow().content().items("metadata", "ownerReferences"))
                .isEmpty();
    }

    /** Places a custom resource, and creates its claim as an operator would. */
    private void startDatabase() {
        apply(DEFINITION.formatted(""));
        place("example.org/v1", "Database", "alpha");
        federation.operator.send(
                "POST",
                DATABASES,
                Document.wrap(ObjectSkeleton.of("example.org/v1", "Database", DATABASE))
                        .edit(root -> root.withObject("/metadata/labels").put("app", "db")));
        federation.play(WATCH);
        String uid = alpha.get(DATABASE).orElseThrow().content().uid();
        alpha.put(
                CLAIM,
                root -> {
                    root.withObject("/spec/resources/requests").put("storage", "1Gi");
                    root.withArray("/spec/accessModes").add("ReadWriteOnce");
                    root.withObject("/status").put("phase", "Bound");
                    root.withArray("/metadata/ownerReferences")
                            .add(
                                    Json.object("example.org/v1", "Database")
                                            .put("name", "db")
                                            .put("uid", uid));
                });
        federation.play(WATCH);
    }

    private void assertResumeWaitsFor(String older, String newer) {
        apply(older);
        federation.play(new Act.BackUp());
        apply(newer);
        ResourceKey key = Manifests.keyOf(KubectlApply.read("story", "---\n" + older).getFirst());
        federation.play(
                new Act.Restore(0),
                WATCH,
                new Act.Edit(key, "/metadata/labels", "{\"seen\": \"yes\"}"),
                new Act.Resume());
        assertThat(endangered()).isNotEmpty();

        apply(newer);
        federation.play(new Act.Resume());
        assertThat(control().isPaused()).isFalse();
    }

    private List<String> endangered() {
        return control().blockers().stream()
                .filter(blocker -> blocker.reason() == ControlState.Blocker.Reason.EndangersData)
                .map(ControlState.Blocker::object)
                .toList();
    }

    private void place(String apiVersion, String kind, String member) {
        apply(
                """
                {apiVersion: portolan.dev/v1alpha1, kind: ClusterPlacementPolicy, metadata: {name: one},
                 spec: {resourceSelectors: [{apiVersion: %s, kind: %s}], clusterAffinity: {clusterNames: [%s]}}}
                """
                        .formatted(apiVersion, kind, member));
    }

    private void apply(String yaml) {
        KubectlApply.read("story", "---\n" + yaml).forEach(federation.operator::apply);
        federation.play(WATCH);
    }

    private ControlState control() {
        return federation.leader().control();
    }
}
