package dev.portolan.members.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;

import java.util.Collections;

class AgentReportReaderTest {
    @Test
    void anOversizedAgentReportIsIgnored() {
        Document report =
                Document.empty()
                        .edit(root ->
                                root.withObject("/data")
                                        .put(
                                                AgentObjects.UNREACHABLE_KEY,
                                                Json.array(Collections.nCopies(50_000, "lon"))
                                                        .toString()));

        AgentReportReader.Result result = AgentReportReader.read(report);

        assertThat(result.report()).isEqualTo(AgentReport.EMPTY);
        assertThat(result.problem()).contains("at most 262144");
    }
}
