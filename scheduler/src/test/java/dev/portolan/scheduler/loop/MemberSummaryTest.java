package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.scheduler.loop.ScenarioObjects.deployment;
import static dev.portolan.scheduler.loop.ScenarioObjects.job;
import static dev.portolan.scheduler.loop.ScenarioObjects.member;
import static dev.portolan.scheduler.loop.ScenarioObjects.newLoop;
import static dev.portolan.scheduler.loop.ScenarioObjects.priorityClass;
import static dev.portolan.scheduler.loop.ScenarioObjects.with;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.scheduler.loop.step.SchedulingEffect;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;

/** Tests what placement reads from a member beside its free capacity. */
final class MemberSummaryTest {
    private static final String WEB = "web-deployment";
    private static final String POD = "/spec/template/spec";

    private final SchedulingLoopHarness harness = newLoop().with(ScenarioObjects.batchPolicy());

    @Test
    void aMissingPriorityClassRulesAMemberOutUntilItIsCreated() {
        harness.apply(admitting("{'priorityClasses': ['other']}"), priorityClass("urgent", 9))
                .apply(deployment("low", 1, "8", ""))
                .apply(deployment("web", 1, "8", "urgent"));
        assertThat(harness.replicasByCluster("low-deployment")).isNotEmpty();

        assertThat(
                        harness.apply(admitting("{'priorityClasses': ['urgent']}"))
                                .replicasByCluster(WEB))
                .isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {'containers': [{}, {}]}                                                              | 2
                    {'containers': [{'resources': {'limits': {'cpu': 1}}}]}                               | 8
                    {'containers': [{}], 'initContainers': [{'resources': {'requests': {'cpu': 4}}}]}     | 2
                    {'initContainers': [{}]}                                                              | 4
                    {'runtimeClassName': 'sandbox'}                                                       | 2
                    {'runtimeClassName': 'unknown'}                                                       | 0
                    {'containers': [{'ports': [{'hostPort': 80}]}]}                                       | 1
                    """)
    void podsCountAsTheMemberWouldCreateThem(String pod, int replicas) {
        harness.apply(
                admitting(
                        "{'defaultRequests': {'shop': {'cpu': '2'}}, 'runtimeClasses': {'sandbox':"
                                + " {'overhead': {'cpu': '3'}}}}"));

        harness.apply(with(deployment("web", 20, "1", ""), POD, pod));

        assertThat(harness.replicasByCluster(WEB).getOrDefault("fra", 0)).isEqualTo(replicas);
    }

    @Test
    void twoGangsThatNeedTheSamePortRunInTurn() {
        String pod = "{'containers': [{'ports': [{'hostPort': 80}]}]}";
        harness.with(member("fra", 3))
                .apply(with(job("one", 2), POD, pod), with(job("two", 2), POD, pod));

        assertThat(harness.replicasByCluster("two-job")).isEmpty();
        assertThat(harness.delete(job("one", 2)).replicasByCluster("two-job"))
                .containsEntry("fra", 2);
    }

    @Test
    void aRefusalFreesTheRoomAndKeepsReplicasAwayWhileTheyHaveAnother() {
        harness.with(member("fra", 1)).apply(deployment("web", 1, "1", "")).apply(job("next", 1));
        refuse("");
        assertThat(harness.advanceTime(Duration.ofSeconds(15)).replicasByCluster("next-job"))
                .isNotEmpty();

        harness.with(member("lon", 1), member("fra", 9));
        refuse(", 'retryAt': '2026-01-01T00:05:00Z'");
        assertThat(harness.advanceTime(Duration.ofHours(1)).replicasByCluster(WEB))
                .containsOnlyKeys("lon");
        assertThat(harness.apply(deployment("web", 2, "1", "")).replicasByCluster(WEB))
                .containsKey("fra");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'pending': 1",
                "'refusal': {'since': '2026-01-01T00:00:00Z', 'stalled': true}"
            })
    void aPendingPodThatCannotMoveHoldsNoRoom(String report) {
        harness.with(member("fra", 1)).apply(job("stuck", 1)).apply(job("next", 1));
        assertThat(harness.replicasByCluster("next-job")).isEmpty();

        harness.apply(
                with(
                        harness.stored("Placement", "stuck-job").orElseThrow().content(),
                        "/status",
                        "{'clusters': [{'cluster': 'fra', " + report + "}]}"));

        assertThat(harness.replicasByCluster("next-job")).isNotEmpty();
    }

    @Test
    void anExportedWorkloadLeavesAMemberBehindNatOrWarns() {
        Document hidden =
                with(
                        with(
                                member("home", 9).document(),
                                "/spec",
                                "{'managedGateway': {'image': 'proxy'}}"),
                        "/status",
                        "{'agent': {'probe': {'address': '10.0.0.1', 'port': 1}, 'gateway': {}}}");
        harness.apply(hidden, object("v1", "Service", "{'selector': {'app': 'web'}}"))
                .apply(deployment("web", 1, "1", ""));

        harness.apply(object("multicluster.x-k8s.io/v1alpha1", "ServiceExport", "{}"));
        assertThat(harness.events)
                .extracting(SchedulingEffect.RecordEvent::reason)
                .contains("NotCallable");

        assertThat(harness.with(member("fra", 1)).replicasByCluster(WEB)).containsOnlyKeys("fra");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    tpu | true                                                 | fra has no DeviceClass tpu
                    gpu | device.attributes["x.io"].cores > 9                  | fra has no matching device of class gpu
                    gpu | device.attributes["x.io"].typo > 9                   | no such key: typo
                    gpu | has(device.attributes["other.io"].cores)             | no matching device
                    gpu | device.attributes["x.io"].uuid == "7"                | gets 1 of 1
                    gpu | cel.bind(a, device.attributes["x.io"], a.cores == 8) | gets 1 of 1
                    """)
    void explainsWhatADeviceSelectorFinds(String deviceClass, String selector, String verdict) {
        Document web = claim(deviceClass, selector);

        assertThat(
                        ((PlacementPreview.Planned) harness.preview(web))
                                .plan()
                                .verdicts()
                                .getFirst()
                                .reason())
                .contains(verdict);
    }

    @Test
    @Timeout(20)
    void aCostlySelectorSetsOnlyItsWorkloadAside() {
        harness.apply(
                claim(
                        "gpu",
                        "[0, 1, 2, 3, 4, 5, 6, 7, 8, 9].all(i, ".repeat(9)
                                + "true"
                                + ")".repeat(9)),
                job("next", 1));

        assertThat(harness.events)
                .anyMatch(event -> event.message().contains("the device selectors cost too much"));
        assertThat(harness.replicasByCluster("next-job")).isNotEmpty();
    }

    private Document claim(String deviceClass, String selector) {
        harness.apply(
                with(
                        member("fra", 2).withApi("resource.k8s.io/v1/ResourceClaim").document(),
                        "/status/devices",
                        "{'classes': [{'name': 'gpu'}], 'drivers': [{'name': 'x.io', 'models':"
                                + " [{'cores': 'int:8'}], 'omitted': ['uuid']}]}"),
                object("resource.k8s.io/v1", "ResourceClaimTemplate", "{}")
                        .edit(root ->
                                root.withArray("/spec/spec/devices/requests")
                                        .addObject()
                                        .putObject("exactly")
                                        .put("deviceClassName", deviceClass)
                                        .putArray("selectors")
                                        .addObject()
                                        .putObject("cel")
                                        .put("expression", selector)));
        return with(
                deployment("web", 1, "1", ""),
                POD,
                "{'resourceClaims': [{'resourceClaimTemplateName': 'web'}]}");
    }

    private void refuse(String more) {
        harness.apply(
                with(
                        harness.stored("Placement", WEB).orElseThrow().content(),
                        "/status",
                        "{'clusters': [{'cluster': 'fra', 'refusal': {'since':"
                                + " '2026-01-01T00:00:00Z'"
                                + more
                                + "}}]}"));
    }

    private static Document object(String apiVersion, String kind, String spec) {
        return with(
                Document.wrap(ObjectSkeleton.of(apiVersion, kind, Namespace.of("shop"), "web")),
                "/spec",
                spec);
    }

    private static Document admitting(String admission) {
        return with(aCluster("fra").withCores(8).document(), "/status/admission", admission);
    }
}
