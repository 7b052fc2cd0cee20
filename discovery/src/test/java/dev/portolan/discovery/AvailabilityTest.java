package dev.portolan.discovery;

import static dev.portolan.model.fixture.ClusterFixture.SINCE;
import static dev.portolan.model.fixture.ClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvailabilityTest {
    @ParameterizedTest
    @CsvSource({"True, true", "Unknown, false", "False, false"})
    void anUnreachableMemberTakesTrafficWhileItServes(String serving, boolean takesTraffic) {
        MemberCluster member = aCluster("fra").notReadySince(SINCE).serving(serving, SINCE).build();
        assertThat(Availability.of(member).ready()).isEqualTo(takesTraffic);
    }

    @Test
    void theEndOfAnApiOutageCausesNoSlowStart() {
        MemberCluster member =
                aCluster("fra").readySince(SINCE.plusSeconds(900)).serving("True", SINCE).build();
        assertThat(Availability.of(member).since()).contains(SINCE);
    }
}
