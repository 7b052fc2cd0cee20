package dev.portolan.members.summary;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.quantity.ResourceVector;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;
import java.util.Random;

final class CapacityHistogramTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aPodThatFitsANodeFitsAShape(int seed) {
        var random = new Random(seed);
        Multiset<NodeShape> nodes = HashMultiset.create();
        for (int i = 0; i < 500; i++) {
            ResourceVector free =
                    resources(
                            random.nextInt(96),
                            random.nextInt(512),
                            random.nextInt(10) / 8,
                            1 + random.nextInt(100));
            nodes.add(new NodeShape(resources(96, 512, 8, 110), free, 1, random.nextInt(20) / 17));
        }

        List<NodeShape> histogram = CapacityHistogram.of(nodes);

        assertThat(histogram).hasSizeLessThanOrEqualTo(CapacityHistogram.MAX_SHAPES + 2);
        assertThat(histogram.stream().mapToInt(NodeShape::count).sum()).isEqualTo(500);
        for (NodeShape node : nodes) {
            ResourceVector free = node.free();
            var pod =
                    new ResourceVector(
                            free.cpu(), free.memory(), free.ephemeralStorage(), 1, free.extended());
            assertThat(histogram)
                    .anyMatch(shape -> shape.pool() == node.pool() && shape.free().covers(pod));
        }
    }

    private static ResourceVector resources(int cores, int gibibytes, int gpus, int pods) {
        return ResourceVector.parse(
                Map.of(
                        "cpu",
                        "" + cores,
                        "memory",
                        gibibytes + "Gi",
                        "nvidia.com/gpu",
                        "" + gpus,
                        "pods",
                        "" + pods));
    }
}
