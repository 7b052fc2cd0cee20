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
    private static final PodEvidence STUCK = new PodEvidence(false, true);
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
                    Replace, true,      true,    true,    false, false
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
                                CronJobMoveRule.maySuspend(copy, PodEvidence.NONE),
                                CronJobMoveRule.blocksSuccessor(copy),
                                CronJobMoveRule.mayDelete(copy, PodEvidence.NONE, active)))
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
        assertThat(CronJobMoveRule.mayDelete(CronJobMoveRule.suspended(copy), STUCK, due)).isTrue();
        assertThat(List.of(due, due.edit(root -> root.withObject("/status").remove("active"))))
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
                "'startingDeadlineSeconds': 5"
            })
    void aRunThatCouldBeLostStays(String spec) {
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

    @ParameterizedTest
    @ValueSource(strings = {RUN_AT_TEN, ""})
    void aDueRunThatHasStartedOrEndedAfterAllKeepsItsCopy(String active) {
        Document stuck = cronJob("", "10:00:00", RUN_AT_TEN);
        Document due = CronJobMoveRule.withRunDue(stuck, stuck);
        Document copy = CronJobMoveRule.suspended(cronJob("", "10:00:00", active));

        assertThat(CronJobMoveRule.mayDelete(copy, PodEvidence.NONE, due)).isFalse();
    }

    @Test
    void theNextRunReplacesAStuckOneThatCannotMove() {
        Document copy = cronJob("'concurrencyPolicy': 'Replace'", "10:00:00", RUN_AT_TEN);
        Document suspended = CronJobMoveRule.suspended(copy);

        assertThat(CronJobMoveRule.maySuspend(copy, STUCK)).isTrue();
        assertThat(List.of(copy, cronJob("", "10:05:00", "")))
                .map(template -> CronJobMoveRule.mayDelete(suspended, STUCK, template))
                .containsExactly(false, true);
    }

    @Test
    void anEarlierRunDoesNotMakeTheLatestDue() {
        Document copy = cronJob("", "10:05:00", RUN_AT_TEN);
        assertThat(CronJobMoveRule.withRunDue(copy, copy)).isEqualTo(copy);
    }

    private static Document cronJob(String spec, String lastRun, String active) {
        return Document.parse(
                "{'metadata': {}, 'spec': {%s}, 'status': {'lastScheduleTime': '2027-01-01T%sZ', 'active': [%s]}}"
                        .formatted(spec, lastRun, active)
                        .replace('\'', '"'));
    }
}
