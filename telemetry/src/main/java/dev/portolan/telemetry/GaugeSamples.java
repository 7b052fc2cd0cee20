package dev.portolan.telemetry;

import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.util.HashMap;
import java.util.Map;

/** The gauge values of one scrape. Values with the same name and labels add up. Not thread-safe. */
final class GaugeSamples {
    /** The name and help text of a gauge. */
    record Family(String name, String help) {}

    private final Map<Family, Map<Labels, Double>> values = new HashMap<>();

    void add(Family family, Labels labels, double value) {
        values.computeIfAbsent(family, _ -> new HashMap<>()).merge(labels, value, Double::sum);
    }

    void add(Family family, Labels labels, boolean value) {
        add(family, labels, value ? 1 : 0);
    }

    MetricSnapshots toSnapshots() {
        var snapshots = MetricSnapshots.builder();
        values.forEach((family, points) -> {
            var gauge = GaugeSnapshot.builder().name(family.name()).help(family.help());
            points.forEach((labels, value) ->
                    gauge.dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value, labels, null)));
            snapshots.metricSnapshot(gauge.build());
        });
        return snapshots.build();
    }
}
