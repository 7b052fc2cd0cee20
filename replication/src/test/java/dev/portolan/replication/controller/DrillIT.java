package dev.portolan.replication.controller;

import static dev.portolan.replication.controller.DrillTestbed.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeDrill;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tests the life of a drill in the control cluster. The test plays the member's agents and
 * kubelets.
 */
class DrillIT {
    private static final String READY = "{'conditions': [{'type': 'Ready', 'status': 'True'}]}";
    private static final String KEPT =
            "'type': 'Drill', 'drill': {'keep': '60s', 'timeout': '100s'}";

    @AutoClose private final DrillTestbed bed = new DrillTestbed();

    @Test
    void restoresOnEachHostThenStartsAllPodsThenRecordsAndRemovesEverything() {
        bed.request("d", "'type': 'Drill'");
        assertThat(bed.writes)
                .containsExactly(
                        "+VolumeDrill",
                        "+NetworkPolicy",
                        "+PersistentVolumeClaim",
                        "+PersistentVolumeClaim",
                        "+Pod",
                        "+Pod");
        assertThat(bed.objects("Pod"))
                .extracting(pod -> pod.at("spec", "affinity").findValue("values").get(0).asText())
                .containsExactly("node-0", "node-1");

        bed.restored("data", 4, "");
        assertThat(bed.operation("d").reason()).isEqualTo("Restoring");
        bed.changeLeader();
        bed.restored("data.1", 9, "");
        List<Document> pods = bed.objects("Pod");
        assertThat(pods)
                .extracting(pod -> pod.text("spec", "hostname"))
                .containsExactly("db-0", "db-1");
        assertThat(pods)
                .extracting(pod -> pod.at("spec").findValue("claimName").asText())
                .isEqualTo(
                        bed.objects("PersistentVolumeClaim").stream().map(Document::name).toList());
        assertThat(pods)
                .allSatisfy(pod -> assertThat(pod.labels()).containsOnlyKeys(VolumeDrill.LABEL));

        bed.setStatus(pods.getFirst(), READY);
        bed.run(10);
        assertThat(bed.lastDrill()).isEmpty();
        bed.setStatus(pods.getLast(), READY);
        bed.run(2);

        assertThat(bed.operation("d").phase()).isEqualTo(RecoveryOperation.Phase.Succeeded);
        assertThat(bed.operation("d").message())
                .isEqualTo("the copy on lon was ready after 12 s, with data that was 9 s old");
        assertThat(bed.lastDrill()).isEqualTo(bed.operation("d").drill());
        assertThat(bed.events).containsOnlyOnce("DrillPassed");
        assertThat(bed.writes).endsWith("-Pod", "-Pod", "-VolumeDrill");
        assertThat(bed.drillObjects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "isolated, isolated, ; it was isolated",
        "isolated, not isolated, with the application's Secrets",
        "'', not isolated, with the application's Secrets",
        "isolated, '', s old"
    })
    void saysWhetherThePodsWereIsolated(String first, String second, String ending) {
        String status =
                """
                {'conditions': [{'type': 'Ready', 'status': 'True'}], 'initContainerStatuses': [
                  {'name': 'portolan-isolation', 'state': {'terminated': {'message': '%s'}}}]}
                """;
        bed.request("d", "'type': 'Drill'");
        bed.restored("data", 1, "");
        bed.restored("data.1", 1, "");
        List<Document> pods = bed.objects("Pod");
        bed.setStatus(pods.getFirst(), status.formatted(first));
        bed.setStatus(pods.getLast(), status.formatted(second));
        bed.run(2);

        assertThat(bed.lastDrill().orElseThrow().describe()).endsWith(ending);
    }

    @Test
    void followsTheVolumeModeAndTheFirstOrdinal() {
        bed.edit(DrillTestbed.WORKLOAD, root -> root.withObject("/spec/ordinals").put("start", 1));
        bed.put(
                bed.objects("VolumeGroup")
                        .getLast()
                        .edit(root ->
                                root.withObject("/spec/storage/0").put("volumeMode", "Block")));
        bed.request("d", KEPT);
        assertThat(bed.objects("PersistentVolumeClaim"))
                .extracting(claim -> claim.text("spec", "volumeMode"))
                .containsExactly("Filesystem", "Block");
        assertThat(bed.objects("Pod"))
                .extracting(pod -> pod.at("spec", "containers").get(0).has("volumeDevices"))
                .containsExactly(false, true);

        bed.restored("data", 1, "");
        bed.restored("data.1", 1, "");
        assertThat(bed.objects("Pod"))
                .extracting(pod -> pod.text("spec", "hostname"))
                .containsExactly("db-1", "db-2");
    }

    @Test
    void startsNothingWithoutAPlacementPolicy() {
        bed.deselect();
        bed.request("d", KEPT);

        assertThat(bed.operation("d").phase()).isEqualTo(RecoveryOperation.Phase.Failed);
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void refusesACustomWorkload() {
        bed.edit(
                DrillTestbed.APPLICATION,
                root ->
                        root.withObject("/spec/workload")
                                .put("apiVersion", "example.com/v1")
                                .put("kind", "Goose"));
        bed.request("d", KEPT);

        assertThat(bed.operation("d").reason()).isEqualTo("UnsupportedWorkload");
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void keepsTheCopyForTheRequestedTime() {
        startCopy().forEach(pod -> bed.setStatus(pod, READY));
        bed.run(1);
        bed.run(59);
        assertThat(bed.operation("d").reason()).isEqualTo("Keeping");
        assertThat(bed.objects("Pod")).hasSize(2);

        bed.run(1);
        assertThat(bed.operation("d").reason()).isEqualTo("Completed");
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void failsWithThePodsReasonAfterTheTimeout() {
        bed.setStatus(
                startCopy().getFirst(),
                "{'containerStatuses': [{'state': {'waiting': {'reason': 'CrashLoopBackOff'}}}]}");
        bed.run(100);
        assertThat(bed.lastDrill()).isEmpty();
        bed.run(1);
        assertThat(bed.lastDrill().orElseThrow().failure())
                .endsWith("-0 is not ready: CrashLoopBackOff");
        bed.run(60);
        assertThat(bed.operation("d").reason()).isEqualTo("CopyFailed");
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void aFailureSaysThatAPodWasNotIsolated() {
        bed.setStatus(
                startCopy().getFirst(),
                """
                {'initContainerStatuses': [
                  {'name': 'portolan-isolation', 'state': {'terminated': {'message': 'not isolated'}}}]}
                """);
        bed.run(100);
        bed.run(1);

        assertThat(bed.lastDrill().orElseThrow().failure()).startsWith("it is not isolated");
    }

    @Test
    void startsNoCopyAfterAFailedRestore() {
        bed.request("d", "'type': 'Drill'");
        bed.restored("data", 0, "no space left");
        assertThat(bed.operation("d").message()).endsWith("no space left");
        assertThat(bed.events).contains("DrillFailed");
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void createsNoPodWhileTheMemberRefusesThePolicy() {
        bed.refusedKind = "NetworkPolicy";
        bed.request("d", KEPT);
        assertThat(bed.operation("d").message()).contains("exceeded quota");
        assertThat(bed.objects("Pod")).isEmpty();
    }

    @Test
    void waitsForThePodSecurityLabelsOfTheNamespace() {
        Document namespace =
                json(
                        "{'kind': 'Namespace', 'metadata': {'name': 'shop', 'labels':"
                                + " {'pod-security.kubernetes.io/enforce': 'restricted'}}}");
        bed.store.put(ResourceKey.of(ResourceType.NAMESPACES, "shop"), namespace);
        bed.put(json("{'kind': 'Namespace', 'metadata': {'name': 'shop'}}"));
        bed.request("d", KEPT);
        assertThat(bed.writes).isEmpty();

        bed.put(namespace);
        bed.run(1);
        assertThat(bed.operation("d").reason()).isEqualTo("Restoring");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'podSelector': {}, 'egress': [{}]} | NotIsolated
                    {'podSelector': {}, 'policyTypes': ['Egress']} | Restoring
                    {'podSelector': {'matchLabels': {'app': 'db'}}, 'egress': [{}]} | Restoring
                    {'podSelector': {'matchExpressions': [{'key': 'portolan.dev/drill', 'operator': 'DoesNotExist'}]}, 'egress': [{}]} | Restoring
                    {'podSelector': {'matchExpressions': [{'key': 'portolan.dev/drill', 'operator': 'Exists'}]}, 'egress': [{}]} | Restoring
                    """)
    void refusesToRunUnderAPolicyThatOpensAllPods(String spec, String reason) {
        bed.put(
                json(
                        "{'kind': 'NetworkPolicy', 'metadata': {'namespace': 'shop', 'name': 'own'}, 'spec': %s}"
                                .formatted(spec)));
        bed.request("d", KEPT);
        assertThat(bed.operation("d").reason()).isEqualTo(reason);
    }

    @Test
    void theCopyWaitsForItsIsolationBeforeAnyContainerOfTheApplicationStarts() {
        bed.edit(
                DrillTestbed.WORKLOAD,
                root ->
                        root.withArray("/spec/template/spec/initContainers")
                                .addObject()
                                .put("name", "migrate"));
        bed.request("d", KEPT);
        bed.restored("data", 4, "");
        bed.restored("data.1", 4, "");

        assertThat(bed.objects("Pod"))
                .hasSize(2)
                .allSatisfy(pod ->
                        assertThat(pod.items("spec", "initContainers"))
                                .extracting(container -> container.path("name").asText())
                                .containsExactly("portolan-isolation", "migrate"));
    }

    @Test
    void rejectsWhatCannotBeDrilled() {
        bed.request("primary", "'type': 'Drill', 'target': 'fra'");
        bed.request("unknown", "'type': 'Drill', 'target': 'ams'");
        bed.request("stale", "'type': 'Drill', 'expectedEpoch': 5");
        bed.put(
                bed.objects("VolumeGroup")
                        .getLast()
                        .edit(root -> root.withObject("/status").put("verified", false)));
        bed.request("partial", "'type': 'Drill'");
        bed.edit(
                DrillTestbed.WORKLOAD,
                root -> root.withObject("/spec/template/spec").put("hostNetwork", true));
        bed.request("host", "'type': 'Drill'");

        assertThat(bed.events)
                .containsExactly(
                        "InvalidTarget",
                        "TargetNotReady",
                        "StaleEpoch",
                        "NoReplica",
                        "NotIsolated");
        assertThat(bed.writes).isEmpty();
    }

    @Test
    void startsOverriddenPodsOnlyOnceAdmissionAllowsThem() {
        enableByOverride("hostPID");
        bed.denial = Optional.of("hostPID is forbidden");
        bed.request("d", KEPT);
        assertThat(bed.operation("d").message())
                .contains("OverridePolicy/o/r", "hostPID is forbidden");
        assertThat(bed.writes).isEmpty();

        bed.denial = Optional.empty();
        bed.run(1);
        bed.restored("data", 4, "");
        bed.restored("data.1", 4, "");
        assertThat(bed.objects("Pod"))
                .extracting(pod -> pod.at("spec", "hostPID").asBoolean())
                .containsExactly(true, true);
    }

    @Test
    void failsIfAnOverrideEndsTheIsolation() {
        enableByOverride("hostNetwork");
        bed.request("d", KEPT);

        assertThat(bed.operation("d").reason()).isEqualTo("NotIsolated");
        assertThat(bed.writes).isEmpty();
    }

    @Test
    void anOverrideCannotAskForEndlessPods() {
        override("/spec/replicas", Integer.MAX_VALUE);
        bed.request("d", KEPT);
        bed.restored("data", 4, "");
        bed.restored("data.1", 4, "");

        assertThat(bed.objects("Pod")).hasSizeBetween(2, 256);
    }

    private void enableByOverride(String podField) {
        override("/spec/template/spec/" + podField, true);
    }

    private void override(String path, Object value) {
        bed.store.put(
                new ResourceKey(ResourceType.OVERRIDE_POLICIES, DrillTestbed.SHOP, "o"),
                json(
                        """
                        {'metadata': {'namespace': 'shop', 'name': 'o'}, 'status': {'author': {'user': 'ann'}},
                         'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'StatefulSet'}],
                          'overrides': [{'name': 'r', 'jsonPatch': [{'op': 'add', 'path': '%s', 'value': %s}]}]}}
                        """
                                .formatted(path, value)));
    }

    @Test
    void rejectsASecondDrill() {
        bed.request("d", KEPT);
        bed.request("another", KEPT);
        assertThat(bed.operation("another").reason()).isEqualTo("Conflict");
        assertThat(bed.objects("VolumeDrill")).hasSize(1);
    }

    static Stream<Named<Consumer<DrillTestbed>>> interruptions() {
        return Stream.of(
                Named.of("a new grant", DrillTestbed::failOver),
                Named.of(
                        "a running move",
                        bed -> {
                            bed.request("move", "'type': 'Relocate'");
                            bed.edit(
                                    DrillTestbed.operationKey("move"),
                                    root -> root.withObject("/status").put("phase", "Running"));
                        }),
                Named.of(
                        "the deletion of the application",
                        bed ->
                                bed.edit(
                                        DrillTestbed.APPLICATION,
                                        root ->
                                                root.withObject("/metadata")
                                                        .put(
                                                                "deletionTimestamp",
                                                                bed.now.toString()))),
                Named.of(
                        "the deletion of the operation",
                        bed ->
                                bed.store.write(
                                        new Write.Delete(
                                                DrillTestbed.operationKey("d"),
                                                Optional.empty()))));
    }

    @ParameterizedTest
    @MethodSource("interruptions")
    void removesTheCopyAtOnceAfter(Consumer<DrillTestbed> interruption) {
        assertThat(startCopy()).hasSize(2);
        interruption.accept(bed);
        bed.run(0);
        assertThat(bed.drillObjects()).isEmpty();
        assertThat(bed.lastDrill()).isEmpty();
    }

    @Test
    void aDrillThatTheLogDoesNotKnowStaysUntilItHasExpired() {
        startCopy();
        bed.store.write(new Write.Delete(DrillTestbed.operationKey("d"), Optional.empty()));
        bed.store
                .list(ResourceType.REMOVALS, Namespace.NONE, ReadConsistency.LOCAL)
                .items()
                .forEach(removal ->
                        bed.store.write(Write.delete(removal.key(), removal.revision())));
        bed.changeLeader();

        bed.run(300);
        assertThat(bed.objects("Pod")).hasSize(2);
        bed.run(161);
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void aLaterLeaderCleansAMemberThatWasUnreachable() {
        startCopy();
        bed.reachable = false;
        bed.run(101);
        bed.changeLeader();
        bed.run(60);
        assertThat(bed.operation("d").phase()).isEqualTo(RecoveryOperation.Phase.Failed);
        assertThat(bed.objects("Pod"))
                .extracting(pod -> pod.at("spec", "activeDeadlineSeconds").asInt())
                .containsExactly(160, 160);

        bed.reachable = true;
        bed.run(61);
        assertThat(bed.drillObjects()).isEmpty();
    }

    @Test
    void asksNoMemberForDrillsBeforeItsApisAreKnown() {
        var joining = new ClusterName("joining");
        bed.store.put(
                MemberCluster.key(joining),
                MemberClusterFixture.aCluster(joining.value())
                        .document()
                        .edit(root -> root.remove("status")));

        bed.run(61);

        assertThat(bed.asked).isNotEmpty().doesNotContain(joining);
    }

    private List<Document> startCopy() {
        bed.request("d", KEPT);
        bed.restored("data", 1, "");
        bed.restored("data.1", 1, "");
        return bed.objects("Pod");
    }
}
