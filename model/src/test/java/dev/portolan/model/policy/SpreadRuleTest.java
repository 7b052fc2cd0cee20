package dev.portolan.model.policy;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

final class SpreadRuleTest {
    @Test
    void refusesRulesThatContradictEachOther() {
        assertThatThrownBy(() -> aPolicy("p").withSpread("region", 3, 2, 0))
                .hasMessage("spread by region: minGroups 3 and maxGroups 2 contradict each other");

        assertThatThrownBy(() -> aPolicy("p").withReplicaLimits(3, 2).build())
                .hasMessageStartingWith("invalid replica limits min 3 and max 2");
    }
}
