package dev.portolan.model.cluster;

import static dev.portolan.model.fixture.ClusterFixture.aCluster;
import static dev.portolan.model.fixture.ClusterFixture.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.quantity.ResourceVector;

import org.junit.jupiter.api.Test;

/**
 * Checks that node shapes survive a JSON round trip, which omits all-zero resource vectors.
 */
class NodeShapeTest {
    @Test
    void nodesOnWhichNothingIsLeftAreReadAsSuch() {
        MemberCluster full =
                aCluster("fra")
                        .withoutNodes()
                        .andNodes(3, node(4, 16), ResourceVector.ZERO)
                        .build();
        MemberCluster read =
                MemberCluster.read(
                        aCluster("fra")
                                .withoutNodes()
                                .andNodes(3, node(4, 16), ResourceVector.ZERO)
                                .document());
        assertThat(read.status().nodeShapes()).isEqualTo(full.status().nodeShapes());
        assertThat(read.status().nodeShapes().getLast().free()).isEqualTo(ResourceVector.ZERO);
    }
}
