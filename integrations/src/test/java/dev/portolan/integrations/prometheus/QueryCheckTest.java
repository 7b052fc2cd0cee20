package dev.portolan.integrations.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;

class QueryCheckTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    sum(errors  | 5m | spec.rollout.waves[0].gates[0].query
                    sum(errors) | 5m | there is no PrometheusServer default
                    errors < 1  | 5m | counts as missing data
                    e[5m:1m]    | 5m | subqueries are not supported
                    sum(errors) | 0s | wave canary has a query but no soak
                    """)
    void namesTheMistakeInAGate(String query, String soak, String expected) {
        Document policy =
                Document.parse(
                        """
                        {"spec": {"rollout": {"waves": [{"name": "canary", "soak": "%s",
                          "gates": [{"name": "errors", "query": "%s", "expression": "value < 1"}]}]}}}
                        """
                                .formatted(soak, query));
        var input =
                new AdmissionCheck.Input(
                        KindRegistry.federation()
                                .byType(ResourceType.PLACEMENT_POLICIES)
                                .orElseThrow(),
                        policy,
                        Optional.empty(),
                        (_, _) -> List.of());

        assertThat(new QueryCheck().review(input).toString()).contains(expected);
    }
}
