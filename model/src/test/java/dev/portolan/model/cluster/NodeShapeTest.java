package dev.portolan.model.cluster;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.MemberClusterFixture.nodeCapacity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.quantity.ResourceVector;

import org.junit.jupiter.api.Test;

/** Checks that node shapes survive a JSON round trip, which omits all-zero resource vectors. */
class NodeShapeTest {
    @Test
    void fullNodesAreDecodedWithZeroFreeCapacity() {
        MemberCluster full =
                aCluster("fra")
                        .withoutNodes()
                        .andNodes(3, nodeCapacity(4, 16), ResourceVector.ZERO)
                        .build();
        MemberCluster decoded =
                MemberCluster.read(
                        aCluster("fra")
                                .withoutNodes()
                                .andNodes(3, nodeCapacity(4, 16), ResourceVector.ZERO)
                                .document());
        assertThat(decoded.status().nodeShapes()).isEqualTo(full.status().nodeShapes());
        assertThat(decoded.status().nodeShapes().getLast().free()).isEqualTo(ResourceVector.ZERO);
    }
}
