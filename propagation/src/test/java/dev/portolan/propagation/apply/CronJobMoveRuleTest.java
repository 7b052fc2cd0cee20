package dev.portolan.propagation.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class CronJobMoveRuleTest {
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            textBlock =
                    """
                    policy,  suspended, running, suspend, block, delete
                    Allow,   false,     false,   true,    true,  false
                    Allow,   true,      true,    true,    false, false
                    Forbid,  false,     true,    true,    true,  false
                    Forbid,  true,      true,    true,    true,  false
                    Forbid,  true,      false,   true,    false, true
                    Replace, false,     true,    false,   true,  false
                    """)
    void noRunIsKilledOrDoubled(
            String policy,
            boolean isSuspended,
            boolean isRunning,
            boolean suspends,
            boolean blocks,
            boolean deletes) {
        Document active =
                Document.parse(
                        "{\"spec\": {\"concurrencyPolicy\": \"%s\"}, \"status\": {\"active\": [%s]}}"
                                .formatted(policy, isRunning ? "{}" : ""));
        Document copy = isSuspended ? CronJobMoveRule.suspended(active) : active;

        assertThat(
                        List.of(
                                CronJobMoveRule.maySuspend(copy),
                                CronJobMoveRule.blocksSuccessor(copy),
                                CronJobMoveRule.mayDelete(copy)))
                .containsExactly(suspends, blocks, deletes);
        assertThat(UpdateLimits.lift(copy).at("spec", "suspend").asBoolean()).isFalse();
    }
}
