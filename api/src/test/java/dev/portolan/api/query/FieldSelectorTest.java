package dev.portolan.api.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FieldSelectorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    jobs.batch       | status.successful=2      | {"status": {"succeeded": 2}}
                    jobs.batch       | status.successful=0      | {}
                    replicasets.apps | status.replicas=0        | {}
                    nodes            | spec.unschedulable=false | {}
                    events           | source=kubelet           | {"source": {"component": "kubelet"}}
                    events           | source=kubelet           | {"reportingComponent": "kubelet"}
                    """)
    void readsAliasesAndZeroValues(String type, String term, String json) {
        Document object = Document.parse(json);

        assertThat(FieldSelector.parse(term, ResourceType.parse(type)).matches(object)).isTrue();
        assertThat(
                        FieldSelector.parse(term.replace("=", "!="), ResourceType.parse(type))
                                .matches(object))
                .isFalse();
    }
}
