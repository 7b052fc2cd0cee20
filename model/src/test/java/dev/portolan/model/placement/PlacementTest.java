package dev.portolan.model.placement;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "{'spec': {}}",
                "{'spec': {'workload': {}, 'clusters': [{'replicas': 1}]}}"
            })
    void aPlacementWithoutAWorkloadOrAClusterNameIsUnreadable(String json) {
        assertThatThrownBy(() -> Placement.read(Document.parse(json.replace('\'', '"'))))
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining("is required");
    }
}
