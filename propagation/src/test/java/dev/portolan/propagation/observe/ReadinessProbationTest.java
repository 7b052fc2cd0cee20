package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.PodGroup;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tests the probation period after an outage, when a member's API server may still show dead pods
 * as ready. Only pods that have become ready since the outage count, so that a move does not stop
 * working replicas elsewhere. An empty argument to {@code recordOutage} means that the earlier pods
 * are unknown.
 */
class ReadinessProbationTest {
    private static final String OLD = "2026-01-01T00:00:00Z";
    private static final String NEW = "2026-01-02T00:00:00Z";

    private final ReadinessProbation probation = new ReadinessProbation(Duration.ofSeconds(75));

    @Test
    void countsOnlyPodsThatBecameReadyAfterTheOutage() {
        probation.recordOutage(Optional.of(List.of(pod("a", OLD), pod("b", OLD))));
        probation.recordOutage(Optional.empty());
        assertThat(readyLimitAt(0, pod("a", OLD), pod("b", NEW), pod("c", NEW))).isEqualTo(2);
    }

    @Test
    void aNewLeaderDistrustsThePodsItFindsUntilProbationEnds() {
        probation.recordOutage(Optional.empty());
        assertThat(readyLimitAt(1000, pod("a", OLD))).isZero();
        assertThat(readyLimitAt(1074, pod("a", OLD))).isZero();
        assertThat(readyLimitAt(1075, pod("a", OLD))).isPositive();
    }

    private int readyLimitAt(int second, PodGroup... pods) {
        probation.recordObservation(List.of(pods), Instant.ofEpochSecond(second));
        return probation.readyLimit(List.of(pods));
    }

    private static PodGroup pod(String uid, String readySince) {
        return TestCaches.group(
                json(
                        """
                        {'metadata': {'uid': '%s'}, 'status': {'conditions':
                          [{'type': 'Ready', 'status': 'True', 'lastTransitionTime': '%s'}]}}
                        """
                                .formatted(uid, readySince)));
    }
}
