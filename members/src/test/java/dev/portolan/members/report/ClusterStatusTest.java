package dev.portolan.members.report;

import static dev.portolan.members.Objects.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.apply.MemberFacts;
import dev.portolan.members.observe.AgentHealth;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.Views;
import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

class ClusterStatusTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Document NEW =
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
    void writesALatencyOnlyPastItsJitter(double stored, double measured, double written) {
        assertThat(
                        LatencyDamping.next(
                                List.of(sample(stored)), List.of(sample(measured)), Instant.EPOCH))
                .extracting(LatencySample::p50Millis)
                .containsExactly(written);
    }

    @Test
    void whatAnAgentSaidStandsUntilItSaysAnotherThing() {

        ClusterName lon = new ClusterName("lon");
        MemberView fra = Views.ready(new ClusterName("fra"));
        Document lost =
                next(
                                NEW,
                                Views.reporting(fra, new AgentReport(List.of(), List.of(lon))),
                                Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(lost).status().unreachable()).containsExactly(lon);
        assertThat(next(lost, fra, Instant.EPOCH)).as("no new agent report").isEmpty();
        Document stopped =
                next(lost, Views.withAgent(fra, AgentHealth.Reason.HeartbeatLost), Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(stopped).status().unreachable())
                .as("the agent has stopped")
                .isEmpty();
        Document back =
                next(
                                lost,
                                Views.reporting(
                                        fra, new AgentReport(List.of(sample(9)), List.of())),
                                Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(back).status().unreachable()).isEmpty();
    }

    @Test
    void aTypeStaysListedUntilAReadyMemberShowsNoCopy() {
        ResourceKey front = ResourceKey.of(ResourceType.INGRESSES, "front");
        Document stored = next(NEW, Views.ready(FRA), Instant.EPOCH, front.type()).orElseThrow();
        for (MemberView view :
                List.of(
                        Views.ready(FRA),
                        Views.lost(Views.listed(FRA, front)),
                        Views.holding(FRA, front, Document.empty()))) {
            assertThat(AppliedTypes.read(status(stored, view))).containsExactly(front.type());
        }
        assertThat(status(stored, Views.listed(FRA, front)).appliedTypes()).isEmpty();
    }

    @Test
    void aClaimStaysListedUntilAReadyMemberShowsThatItIsGone() {
        var claims = Map.of("shop", List.of("pages"));
        var facts =
                new MemberFacts(
                        Set.of(ResourceType.VOLUME_CLAIMS), Map.of(), Map.of(), Map.of(), claims);
        MemberView with = Views.withFacts(Views.ready(FRA), facts);
        MemberView without = Views.listed(FRA, ResourceKey.of(ResourceType.VOLUME_CLAIMS, "pages"));
        Document stored = next(NEW, with, Instant.EPOCH).orElseThrow();
        assertThat(next(stored, with, Instant.EPOCH)).isEmpty();
        assertThat(status(stored, Views.ready(FRA)).volumeClaims())
                .as("before a new leader's first list")
                .isEqualTo(claims);
        assertThat(status(stored, Views.lost(without)).volumeClaims()).isEqualTo(claims);
        assertThat(status(stored, without).volumeClaims()).isEmpty();
    }

    @Test
    void anAdoptingMemberReportsThatItHasNothingToAdopt() {
        Document adopting =
                NEW.edit(root ->
                        root.withObject("/metadata/annotations").put(Adoption.ANNOTATION, "true"));
        assertThat(status(adopting, Views.ready(FRA)).adoptable()).contains(Map.of());
        assertThat(status(NEW, Views.ready(FRA)).adoptable()).isEmpty();
    }

    private static MemberCluster.Status status(Document stored, MemberView view) {
        return MemberCluster.read(next(stored, view, Instant.EPOCH).orElse(stored)).status();
    }

    private static Optional<Document> next(
            Document stored, MemberView view, Instant now, ResourceType... placed) {
        return ClusterStatus.next(
                stored,
                view,
                new ServingRule(List.of(), Map.of(), MembersOptions.DEFAULTS, now),
                Set.of(placed),
                now);
    }

    private static LatencySample sample(double millis) {
        return new LatencySample(new ClusterName("lon"), millis, millis, 9, Instant.EPOCH);
    }
}
