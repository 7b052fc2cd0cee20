package dev.portolan.propagation.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests that a rise in latency counts for scheduling only after a hold of 30 s, so that a spike
 * moves no workload. The measured median is stored at once; the sustained median is the one that
 * counts.
 */
class LatencyDampingTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a spike never counts, 20 400 20 20 20, 20 20 20 20 20",
        "a lasting rise counts, 20 400 400 400 400, 20 20 20 20 400",
        "spikes do not add up, 20 400 20 400 400 400, 20 20 20 20 20 20",
        "a spike on top of a rise, 20 50 50 50 400 50, 20 20 20 20 50 50",
        "a decrease counts at once, 400 20, 400 20"
    })
    void dampsMediansMeasuredEveryTenSeconds(String name, String measured, String expected) {
        List<LatencySample> stored = List.of();
        List<String> sustained = new ArrayList<>();
        for (String text : measured.split(" ", -1)) {
            Instant now = Instant.EPOCH.plusSeconds(10L * sustained.size());
            double millis = Double.parseDouble(text);
            var sample = new LatencySample(new ClusterName("lon"), millis, millis, 5, now);
            LatencySample next = LatencyDamping.next(stored, List.of(sample), now).getFirst();
            stored = List.of(Json.read(Json.tree(next), LatencySample.class));
            assertThat(next.p50Millis()).isEqualTo(millis);
            sustained.add(Long.toString(Math.round(next.sustainedMillis())));
        }
        assertThat(String.join(" ", sustained)).as(name).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"0, 20", "25, 5", "31, 20"})
    void wakesTheReporterWhenAHoldEnds(long elapsedSeconds, long waitSeconds) {
        var risen =
                new LatencySample(new ClusterName("lon"), 90, 90, 5, Instant.EPOCH)
                        .withRise(Optional.of(new LatencySample.Rise(20, 90, Instant.EPOCH)));
        assertThat(
                        LatencyDamping.untilNextHoldEnds(
                                Stream.of(risen),
                                Instant.ofEpochSecond(elapsedSeconds),
                                Duration.ofSeconds(20)))
                .hasSeconds(waitSeconds);
    }
}
