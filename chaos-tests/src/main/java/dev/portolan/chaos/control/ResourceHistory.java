package dev.portolan.chaos.control;

import dev.portolan.chaos.control.ResourceSample.Metric;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The samples of a soak test, by the name of their process. After a warm-up of a quarter of the
 * run, usage must stop growing. Not thread-safe.
 */
public final class ResourceHistory {
    private static final int WARM_UP_DIVISOR = 4;

    private final Map<String, List<ResourceSample>> samplesByName = new TreeMap<>();

    public void add(String name, ResourceSample sample) {
        samplesByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(sample);
    }

    /**
     * Returns a message for each exceeded limit. A restarted process warms up again. Because a
     * restart would hide a leak, it is a violation unless the test caused it.
     *
     * @param killed the names of the processes that the test has killed
     */
    public List<String> violations(Set<String> killed) {
        List<String> violations = new ArrayList<>();
        samplesByName.forEach((name, samples) -> {
            var lives = samples.stream().collect(Collectors.groupingBy(ResourceSample::pid));
            if (lives.size() > 1 && !killed.contains(name)) {
                violations.add(name + " restarted");
            }
            for (List<ResourceSample> life : lives.values()) {
                for (Metric metric : Metric.ALL) {
                    List<Double> values =
                            life.stream()
                                    .skip(samples.size() / WARM_UP_DIVISOR)
                                    .map(metric.extractor()::applyAsDouble)
                                    .toList();
                    for (String violation : metric.limit().violations(values)) {
                        violations.add("%s: %s %s".formatted(name, metric.unit(), violation));
                    }
                }
            }
        });
        return violations;
    }

    /** Returns each process's latest sample. */
    @Override
    public String toString() {
        return samplesByName.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue().getLast())
                .collect(Collectors.joining("; "));
    }
}
