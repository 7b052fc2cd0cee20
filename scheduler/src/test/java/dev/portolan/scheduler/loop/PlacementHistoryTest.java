package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;
import static dev.portolan.scheduler.loop.SchedulingManifests.protectedApplication;
import static dev.portolan.scheduler.loop.SchedulingManifests.statefulSet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.scheduler.Scheduler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.Stream;

/** Tests that a Placement's history and events name the cause of each move. */
final class PlacementHistoryTest {
    private final SchedulingLoopHarness harness =
            new SchedulingLoopHarness(Scheduler.standard()).with(aCluster("fra").withCost(2));

    @Test
    void aFailoverNamesTheOutageAndTheNewPrimary() {
        harness.with(aCluster("lon"))
                .with(aPolicy("p").selecting("apps/v1", "StatefulSet"))
                .apply(protectedApplication("db", "fra", "fra"), statefulSet("db", ""));

        harness.with(aCluster("fra").notReadySince(harness.now()))
                .apply(protectedApplication("db", "fra", "lon"));

        assertLastMove(
                "db-statefulset",
                "1 replica leaves fra, because fra is not ready, and the protected volumes are"
                        + " writable only on lon; now 1 replica on lon");
    }

    @Test
    void anEvictionNamesTheTaint() {
        placeWeb(packed())
                .with(
                        aCluster("lon"),
                        aCluster("fra").withTaint("repair", "", Taint.Effect.NoExecute));

        assertLastMoveOfWeb("2 replicas leave fra, because fra has the taint repair:NoExecute");
    }

    @Test
    void aRemovedMemberIsNamed() {
        placeWeb(packed()).with(aCluster("lon")).delete(aCluster("fra").document());

        assertLastMoveOfWeb("2 replicas leave fra, because it is no longer a member");
    }

    @Test
    void aVoluntaryMoveNamesTheScoreThatDecided() {
        placeWeb(packed().withCostAndCarbonWeights(5, 0)).with(aCluster("lon").withCost(1));

        assertLastMoveOfWeb("2 replicas leave fra, because lon scores higher");
        assertThat(harness.events.getLast().message()).contains("mainly for cost");
    }

    @Test
    void aNewMemberAndAScaleAreNamed() {
        placeWeb(aPolicy("p").dividing(ReplicaRule.Division.Even)).with(aCluster("lon"));
        assertLastMoveOfWeb("1 replica leaves fra, because PlacementPolicy shop/p can now use lon");

        harness.apply(deployment("web", 1, "100m"));
        assertLastMoveOfWeb("the workload was scaled from 2 to 1 replica; now 1 replica on ");
    }

    private static PolicyFixture packed() {
        return aPolicy("p").dividing(ReplicaRule.Division.Pack);
    }

    @ParameterizedTest
    @CsvSource({"2, 200m, True", "3, 100m, Unknown"})
    void theMembersReportsHoldOnlyForTheirAssignment(int replicas, String cpu, String status) {
        Document placed =
                placeWeb(packed()).stored("Placement", "web-deployment").orElseThrow().content();
        harness.apply(
                placed.edit(root ->
                        Stream.of(Placement.APPLIED, Placement.HEALTHY)
                                .forEach(type ->
                                        Condition.of(type, true, "Ready", "", harness.now())
                                                .putInto(root.withObject("/status")))));

        harness.apply(deployment("web", replicas, cpu));

        assertThat(harness.findPlacement("web-deployment").orElseThrow().status().conditions())
                .filteredOn(condition -> !condition.type().equals(Placement.SCHEDULED))
                .extracting(Condition::status)
                .containsExactly(status, status);
    }

    private SchedulingLoopHarness placeWeb(PolicyFixture policy) {
        return harness.with(policy).apply(deployment("web", 2, "100m"));
    }

    private void assertLastMoveOfWeb(String start) {
        assertLastMove("web-deployment", start);
    }

    private void assertLastMove(String placement, String start) {
        assertThat(
                        harness.findPlacement(placement)
                                .orElseThrow()
                                .status()
                                .history()
                                .getFirst()
                                .reason())
                .startsWith(start)
                .isEqualTo(harness.events.getLast().message());
    }
}
