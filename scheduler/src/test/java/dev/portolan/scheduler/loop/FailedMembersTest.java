package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.DemandFixtures.evenly;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.UnhealthyMember;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Tests where replicas go when a workload has failed in a member. Each member fits 8. */
final class FailedMembersTest {
    private static final String WEB = "web-deployment";

    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard())
                    .with(aCluster("fra").withCores(8), aCluster("lon").withCores(8));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'replicas': {'mode': 'Divide', 'division': 'Even'} | 4 | fra | {lon=4}
                    'replicas': {'mode': 'Divide', 'division': 'Even'} | 12 | fra | {fra=4, lon=8}
                    'replicas': {'mode': 'Divide', 'division': 'Even'} | 4 | fra lon | {fra=2, lon=2}
                    'replicas': {'mode': 'Divide', 'division': 'Pack', 'rescheduling': 'IfRequired'} | 4 | fra | {lon=4}
                    'replicas': {'mode': 'Divide', 'division': 'KubeFed', 'rescheduling': 'IfRequired'} | 4 | fra | {lon=4}
                    'replicas': {'mode': 'Divide', 'division': 'Weighted', 'perCluster': [{'clusters': {'clusterNames': ['fra']}, 'weight': 1}]} | 4 | fra | {fra=4}
                    'replicas': {'mode': 'Duplicate'} | 4 | fra | {fra=4, lon=4}
                    'replicas': {'mode': 'Duplicate'}, 'spread': [{'topologyKey': 'cluster', 'maxGroups': 1}] | 4 | fra | {lon=4}
                    'replicas': {'mode': 'Duplicate'}, 'spread': [{'topologyKey': 'cluster', 'maxGroups': 1}] | 4 | fra lon | {fra=4}
                    """)
    void replicasLeaveOnlyForAPlaceElsewhere(
            String rule, int replicas, String failed, String shares) {
        harness.apply(
                aPolicy("p")
                        .document()
                        .edit(root ->
                                root.withObject("/spec")
                                        .setAll(
                                                (ObjectNode)
                                                        Document.parse(
                                                                        "{"
                                                                                + rule.replace(
                                                                                        '\'', '"')
                                                                                + "}")
                                                                .node())),
                deployment("web", replicas, "1"));
        assertThat(harness.replicasByCluster(WEB)).containsKey("fra");

        fail(failed.split(" ", -1));

        assertThat(harness.replicasByCluster(WEB)).hasToString(shares);
        assertThat(status().unplaced()).isZero();
    }

    @Test
    void theHistoryNamesTheCauseAndReplicasReturnWhenItEnds() {
        harness.with(evenly()).apply(deployment("web", 4, "1"));

        fail("fra");
        assertThat(status().history().getFirst().reason())
                .contains("no replica stayed ready in fra");

        fail();
        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=2, lon=2}");
    }

    @Test
    void aFailedMemberIsBetterThanNone() {
        harness.with(evenly()).apply(deployment("web", 4, "1"));
        fail("fra");

        harness.delete(aCluster("lon").document());

        assertThat(harness.replicasByCluster(WEB)).hasToString("{fra=4}");
    }

    private Placement.Status status() {
        return harness.findPlacement(WEB).orElseThrow().status();
    }

    private void fail(String... members) {
        List<UnhealthyMember> entries =
                Stream.of(members)
                        .map(member ->
                                new UnhealthyMember(
                                        new ClusterName(member),
                                        "1",
                                        harness.now(),
                                        Optional.empty(),
                                        true))
                        .toList();
        harness.apply(
                harness.stored("Placement", WEB)
                        .orElseThrow()
                        .content()
                        .edit(root ->
                                root.withObject("/status").set("unhealthy", Json.array(entries))));
    }
}
