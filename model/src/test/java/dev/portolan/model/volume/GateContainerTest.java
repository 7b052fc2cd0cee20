package dev.portolan.model.volume;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

class GateContainerTest {
    @Test
    void comesFirstAndReplacesAContainerThatTookItsName() {
        List<JsonNode> containers =
                gated(
                        """
                        {"initContainers": [{"name": "migrate", "image": "app"}, {"name": "portolan-gate", "image": "true"}]}
                        """);

        assertThat(containers)
                .map(container -> container.path("image").asText())
                .containsExactly("gate", "app");
    }

    @Test
    void keepsAGuaranteedPodGuaranteed() {
        JsonNode gate =
                gated(
                                """
                                {"containers": [{"resources": {"limits": {"cpu": "2", "memory": "1Gi"}}}]}
                                """)
                        .getFirst();

        assertThat(gate.get("resources"))
                .hasToString("{\"limits\":{\"cpu\":\"2\",\"memory\":\"1Gi\"}}");
    }

    @Test
    void aDeploymentStopsItsOldPodFirst() {
        assertThat(
                        GateContainer.addTo(
                                        Document.parse("{\"kind\": \"Deployment\"}"),
                                        Optional.empty(),
                                        "gate")
                                .at("spec", "strategy"))
                .hasToString("{\"rollingUpdate\":{\"maxSurge\":0,\"maxUnavailable\":1}}");
    }

    private static List<JsonNode> gated(String podSpec) {
        Document workload =
                Document.parse("{\"spec\": {\"template\": {\"spec\": " + podSpec + "}}}");
        return GateContainer.addTo(workload, Optional.empty(), "gate")
                .items("spec", "template", "spec", "initContainers");
    }
}
