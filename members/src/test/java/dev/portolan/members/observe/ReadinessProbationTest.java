package dev.portolan.members.observe;

import static dev.portolan.members.Objects.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

class ReadinessProbationTest {
    private final ReadinessProbation probation = new ReadinessProbation(Duration.ofSeconds(75));

    @Test
    void countsOnlyPodsThatBecameReadyAfterTheOutage() {
        probation.outage(Optional.of(List.of(pod("a", "old"), pod("b", "old"))));
        probation.outage(Optional.empty());
        assertThat(limit(0, pod("a", "old"), pod("b", "new"), pod("c", "new"))).isEqualTo(2);
    }

    @Test
    void aNewLeaderDistrustsThePodsItFindsUntilProbationEnds() {
        probation.outage(Optional.empty());
        assertThat(limit(1000, pod("a", "old"))).isZero();
        assertThat(limit(1074, pod("a", "old"))).isZero();
        assertThat(limit(1075, pod("a", "old"))).isPositive();
    }

    private int limit(int second, Document... pods) {
        probation.observed(List.of(pods), Instant.ofEpochSecond(second));
        return probation.readyLimit(List.of(pods));
    }

    private static Document pod(String uid, String readySince) {
        return json(
                """
                {'metadata': {'uid': '%s'}, 'status': {'conditions':
                  [{'type': 'Ready', 'status': 'True', 'lastTransitionTime': '%s'}]}}
                """
                        .formatted(uid, readySince));
    }
}
