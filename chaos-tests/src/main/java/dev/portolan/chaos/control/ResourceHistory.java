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

    private final Map<String, List<Entry>> entriesByName = new TreeMap<>();

    private record Entry(boolean isLeader, ResourceSample sample) {
        boolean continues(Entry previous) {
            return isLeader == previous.isLeader && sample.pid() == previous.sample.pid();
        }
    }

    public void add(String name, boolean isLeader, ResourceSample sample) {
        entriesByName
                .computeIfAbsent(name, _ -> new ArrayList<>())
                .add(new Entry(isLeader, sample));
    }

    /**
     * Returns a message for each exceeded limit. A process warms up again when it restarts or
     * changes its role, since a leader holds more than a follower. Because a restart would hide a
     * leak, it is a violation unless the test caused it.
     *
     * @param killed the names of the processes that the test has killed
     */
    public List<String> violations(Set<String> killed) {
        List<String> violations = new ArrayList<>();
        entriesByName.forEach((name, entries) -> {
            long lives = entries.stream().map(entry -> entry.sample().pid()).distinct().count();
            if (lives > 1 && !killed.contains(name)) {
                violations.add(name + " restarted");
            }
            for (List<ResourceSample> term : terms(entries)) {
                int warmUp = Math.min(term.size(), entries.size() / WARM_UP_DIVISOR);
                violations.addAll(violations(name, term.subList(warmUp, term.size())));
            }
        });
        return violations;
    }

    /** Splits the samples wherever the process or its role changes. */
    private static List<List<ResourceSample>> terms(List<Entry> entries) {
        List<List<ResourceSample>> terms = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            if (i == 0 || !entries.get(i).continues(entries.get(i - 1))) {
                terms.add(new ArrayList<>());
            }
            terms.getLast().add(entries.get(i).sample());
        }
        return terms;
    }

    private static List<String> violations(String name, List<ResourceSample> samples) {
        List<String> violations = new ArrayList<>();
        for (Metric metric : Metric.ALL) {
            List<Double> values = samples.stream().map(metric.extractor()::applyAsDouble).toList();
            for (String violation : metric.limit().violations(values)) {
                violations.add("%s: %s %s".formatted(name, metric.unit(), violation));
            }
        }
        return violations;
    }

    /** Returns each process's latest sample. */
    @Override
    public String toString() {
        return entriesByName.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue().getLast().sample())
                .collect(Collectors.joining("; "));
    }
}
