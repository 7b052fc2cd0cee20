package dev.portolan.propagation.report;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.health.AgentHealth;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests how the leader's observations update {@code MemberCluster.status}. A stored value must
 * survive until a fresh observation contradicts it. An empty result means that nothing is written.
 */
class MemberClusterStatusBuilderTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Document NEW_MEMBER =
            json("{'metadata': {'name': 'fra'}, 'spec': {'endpoint': 'https://10.0.0.1:6443'}}");

    @ParameterizedTest(name = "{0} ms stored, {1} ms measured: {2} ms")
    @CsvSource({
        "100, 105, 100",
        "100, 111, 111",
        "100, 60, 60",
        "1, 1.4, 1",
        "1, 1.6, 1.6",
        "0.1, 0.5, 0.1"
    })
    void storesLatencyOnlyWhenChangeExceedsJitter(double stored, double measured, double written) {
        assertThat(
                        LatencyDamping.next(
                                List.of(sample(stored)), List.of(sample(measured)), Instant.EPOCH))
                .extracting(LatencySample::p50Millis)
                .containsExactly(written);
    }

    @Test
    void keepsUnreachablePeersUntilAgentReportsAgainOrStops() {

        ClusterName lon = new ClusterName("lon");
        MemberView fra = TestMemberViews.ready(new ClusterName("fra"));
        Document lost =
                next(
                                NEW_MEMBER,
                                TestMemberViews.withAgentReport(
                                        fra, new AgentReport(List.of(), List.of(lon))),
                                Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(lost).status().unreachable()).containsExactly(lon);
        assertThat(next(lost, fra, Instant.EPOCH)).as("no new agent report").isEmpty();
        Document stopped =
                next(
                                lost,
                                TestMemberViews.withAgent(fra, AgentHealth.Reason.HeartbeatLost),
                                Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(stopped).status().unreachable())
                .as("the agent has stopped")
                .isEmpty();
        Document recovered =
                next(
                                lost,
                                TestMemberViews.withAgentReport(
                                        fra, new AgentReport(List.of(sample(9)), List.of())),
                                Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(recovered).status().unreachable()).isEmpty();
    }

    /**
     * The status lists the resource types that were applied to the member, so that a new leader can
     * find leftover objects.
     */
    @Test
    void aTypeStaysListedUntilAReadyMemberShowsNoCopy() {
        ResourceKey ingress = ResourceKey.of(ResourceType.INGRESSES, "front");
        Document stored =
                next(NEW_MEMBER, TestMemberViews.ready(FRA), Instant.EPOCH, ingress.type())
                        .orElseThrow();
        for (MemberView view :
                List.of(
                        TestMemberViews.ready(FRA),
                        TestMemberViews.unreachable(TestMemberViews.withSyncedType(FRA, ingress)),
                        TestMemberViews.withObject(FRA, ingress, Document.empty()))) {
            assertThat(AppliedTypes.read(status(stored, view))).containsExactly(ingress.type());
        }
        assertThat(status(stored, TestMemberViews.withSyncedType(FRA, ingress)).appliedTypes())
                .isEmpty();
    }

    @Test
    void aClaimStaysListedUntilAReadyMemberShowsThatItIsGone() {
        var claims = Map.of("shop", List.of("pages"));
        var facts =
                new MemberFacts(
                        Set.of(ResourceType.VOLUME_CLAIMS),
                        Map.of(),
                        Map.of(),
                        Map.of(),
                        claims,
                        Set.of(),
                        Set.of());
        MemberView withClaim = TestMemberViews.withFacts(TestMemberViews.ready(FRA), facts);
        MemberView withoutClaim =
                TestMemberViews.withSyncedType(
                        FRA, ResourceKey.of(ResourceType.VOLUME_CLAIMS, "pages"));
        Document stored = next(NEW_MEMBER, withClaim, Instant.EPOCH).orElseThrow();
        assertThat(next(stored, withClaim, Instant.EPOCH)).isEmpty();
        assertThat(status(stored, TestMemberViews.ready(FRA)).volumeClaims())
                .as("before a new leader's first list")
                .isEqualTo(claims);
        assertThat(status(stored, TestMemberViews.unreachable(withoutClaim)).volumeClaims())
                .isEqualTo(claims);
        assertThat(status(stored, withoutClaim).volumeClaims()).isEmpty();
    }

    /**
     * Adoption takes over the workloads of another control cluster. If it is enabled, an empty map
     * distinguishes a member without such workloads from one that has not been observed yet.
     */
    @Test
    void anAdoptingMemberReportsThatItHasNothingToAdopt() {
        Document adopting =
                NEW_MEMBER.edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(WorkloadAdoption.ANNOTATION, "true"));
        assertThat(status(adopting, TestMemberViews.ready(FRA)).adoptable()).contains(Map.of());
        assertThat(status(NEW_MEMBER, TestMemberViews.ready(FRA)).adoptable()).isEmpty();
    }

    private static MemberCluster.Status status(Document stored, MemberView view) {
        return MemberCluster.read(next(stored, view, Instant.EPOCH).orElse(stored)).status();
    }

    private static Optional<Document> next(
            Document stored, MemberView view, Instant now, ResourceType... placed) {
        return MemberClusterStatusBuilder.next(
                        stored,
                        view,
                        new ServingRule(List.of(), Map.of(), MembersOptions.DEFAULTS, now),
                        Set.of(placed),
                        List.of(),
                        now)
                .map(status -> MemberClusterStatusBuilder.withStatus(stored, status));
    }

    private static LatencySample sample(double millis) {
        return new LatencySample(new ClusterName("lon"), millis, millis, 9, Instant.EPOCH);
    }
}
