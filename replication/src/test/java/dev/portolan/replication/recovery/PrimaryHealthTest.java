package dev.portolan.replication.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrimaryHealthTest {
    @ParameterizedTest
    @CsvSource({"Listed, false", "Ready, true"})
    void aMemberThatJoinsAgainIsLostOnlyUntilItAnswers(String falseCondition, boolean isLost) {
        var member =
                MemberCluster.read(
                        Document.parse(
                                """
                                {"metadata": {"name": "fra"}, "spec": {"endpoint": "https://fra"}, "status": {"conditions": [
                                  {"type": "%s", "status": "False", "reason": "Any", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}
                                """
                                        .formatted(falseCondition)));

        assertThat(PrimaryHealth.isGone(member)).isEqualTo(isLost);
    }
}
