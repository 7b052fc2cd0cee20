package dev.portolan.scheduler.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.NodeConstraints;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class PartPackingTest {
    @ParameterizedTest
    @CsvSource({
        "2, 4, 0, 0",
        "3, 4, 0, 1",
        "3, 4, 1, 0",
        "2, 5, 0, 1",
        "3, 8, 0, 3",
        "100, 2, 0, 0",
        "9000, 4, 0, 3600"
    })
    void countsReplicasOfAHeadOfTwoCoresAndTwoWorkersOfThree(
            int nodes, int cores, int pending, long replicas) {
        ResourceVector node = MemberClusterFixture.nodeCapacity(cores, 1);
        var all =
                new MemberNodes(
                        List.of(new NodeShape(node, node, nodes, 0)), List.of(), node.times(nodes));

        assertThat(
                        PartPacking.count(
                                List.of(part(1, 2), part(2, 3)),
                                all,
                                NodeShape::free,
                                part(1, 3).request().times(pending)))
                .isEqualTo(replicas);
    }

    private static NodeConstraints.Part part(int count, long cores) {
        return new NodeConstraints.Part(
                count,
                ResourceVector.ofPod(new Millicores(cores * 1000), Bytes.ZERO),
                NodeConstraints.NONE);
    }
}
