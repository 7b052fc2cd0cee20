package dev.portolan.discovery.member;

import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that traffic follows a member's Serving condition rather than Ready, because pods keep
 * running while the API server is unreachable. Such an outage must not restart slow start, the
 * traffic ramp that begins at {@code servingSince}.
 */
class MemberAvailabilityTest {
    @ParameterizedTest
    @CsvSource({"True, true", "Unknown, false", "False, false"})
    void unreachableMemberTakesTrafficWhileItsPodsServe(String serving, boolean takesTraffic) {
        MemberCluster member =
                aCluster("fra")
                        .notReadySince(TRANSITION_TIME)
                        .withServingCondition(serving, TRANSITION_TIME)
                        .build();
        assertThat(MemberAvailability.of(member).ready()).isEqualTo(takesTraffic);
    }

    @Test
    void theEndOfAnApiOutageCausesNoSlowStart() {
        MemberCluster member =
                aCluster("fra")
                        .readySince(TRANSITION_TIME.plusSeconds(900))
                        .withServingCondition("True", TRANSITION_TIME)
                        .build();
        assertThat(MemberAvailability.of(member).servingSince()).contains(TRANSITION_TIME);
    }
}
