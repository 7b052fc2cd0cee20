package dev.portolan.propagation.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

final class CronJobMoveRuleTest {
    private static final String RUN_AT_TEN = "{'name': 'backup-29979960'}";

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
                                CronJobMoveRule.maySuspend(copy, active),
                                CronJobMoveRule.blocksSuccessor(copy),
                                CronJobMoveRule.mayDelete(copy, active)))
                .containsExactly(suspends, blocks, deletes);
        assertThat(UpdateLimits.lift(copy).at("spec", "suspend").asBoolean()).isFalse();
    }

    @Test
    void aCopyThatReturnsResumesOnlyWhenItKnowsTheLatestRun() {
        Document manifest = Document.parse("{\"spec\": {}}");
        Document template = cronJob("", "10:05:00", "{}");
        Document first =
                CronJobMoveRule.arriving(
                        manifest,
                        CronJobMoveRule.suspended(cronJob("", "10:00:00", RUN_AT_TEN)),
                        template);
        assertThat(first.at("spec", "suspend").asBoolean()).isTrue();
        assertThat(first.text("status", "lastScheduleTime")).endsWith("10:05:00Z");
        assertThat(List.of(first, Document.empty()))
                .map(copy -> CronJobMoveRule.arriving(manifest, copy, template))
                .containsOnly(manifest);
    }

    @Test
    void aRefusedRunStartsElsewhereOnlyWhenItsCopyIsGone() {
        Document copy = cronJob("", "10:00:00", RUN_AT_TEN);
        Document due = CronJobMoveRule.withRunDue(copy, copy);
        assertThat(CronJobMoveRule.mayDelete(CronJobMoveRule.suspended(copy), due)).isTrue();
        assertThat(List.of(due, cronJob("", "09:59:59", "")))
                .map(template ->
                        CronJobMoveRule.arriving(Document.empty(), Document.empty(), template)
                                .has("status"))
                .containsExactly(false, true);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'suspend': true",
                "'schedule': '@every 1h'",
                "'startingDeadlineSeconds': 5",
                "'jobTemplate': {'spec': {'completions': 2}}"
            })
    void aRunThatCouldBeLostOrRepeatedStays(String spec) {
        Document copy = cronJob(spec, "10:00:00", RUN_AT_TEN);
        assertThat(CronJobMoveRule.withRunDue(copy, copy)).isEqualTo(copy);
    }

    @Test
    void onlyTheCopyThatHasADueRunTakesItBack() {
        Document copy = cronJob("", "10:00:00", RUN_AT_TEN);
        Document due = CronJobMoveRule.withRunDue(copy, copy);

        assertThat(CronJobMoveRule.withRunTaken(due, copy)).isEqualTo(copy);
        assertThat(CronJobMoveRule.withRunTaken(due, cronJob("", "09:00:00", ""))).isEqualTo(due);
    }

    @Test
    void anEarlierRunDoesNotMakeTheLatestDue() {
        Document copy = cronJob("", "10:05:00", RUN_AT_TEN);
        assertThat(CronJobMoveRule.withRunDue(copy, copy)).isEqualTo(copy);
    }

    private static Document cronJob(String spec, String lastRun, String active) {
        return Document.parse(
                "{'spec': {%s}, 'status': {'lastScheduleTime': '2027-01-01T%sZ', 'active': [%s]}}"
                        .formatted(spec, lastRun, active)
                        .replace('\'', '"'));
    }
}
