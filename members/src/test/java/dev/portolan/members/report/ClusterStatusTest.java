package dev.portolan.members.report;

import static dev.portolan.members.Objects.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.observe.AgentHealth;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.Views;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class ClusterStatusTest {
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

        Document member =
                json(
                        "{'metadata': {'name': 'fra'}, 'spec': {'endpoint':"
                                + " 'https://10.0.0.1:6443'}}");
        ClusterName lon = new ClusterName("lon");
        MemberView fra = Views.ready(new ClusterName("fra"));
        Document lost =
                next(
                                member,
                                Views.reporting(fra, new AgentReport(List.of(), List.of(lon))),
                                Instant.EPOCH)
                        .orElseThrow();
        assertThat(MemberCluster.read(lost).status().unreachable()).containsExactly(lon);
        assertThat(next(lost, fra, Instant.EPOCH)).as("nothing said yet").isEmpty();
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

    private static Optional<Document> next(Document stored, MemberView view, Instant now) {
        return ClusterStatus.next(
                stored,
                view,
                new ServingRule(List.of(), Map.of(), MembersOptions.DEFAULTS, now),
                now);
    }

    private static LatencySample sample(double millis) {
        return new LatencySample(new ClusterName("lon"), millis, millis, 9, Instant.EPOCH);
    }
}
