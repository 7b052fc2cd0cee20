package dev.portolan.propagation.observe;

import dev.portolan.members.summary.SummarySource;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.apply.MemberFacts;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Corrects observations for the time by which an agent's summary lags behind the leader's watches
 * of the workloads, so that the lag causes no action. Not thread-safe.
 */
final class SummaryLag {
    /** The next summary may have been collected earlier; the one after it cannot. */
    private static final int CONFIRMING_SUMMARIES = 2;

    /** Entries of a map that stay until a summary confirms their end. */
    private static final class Lingering<K extends Comparable<? super K>, V> {
        private record Entry<V>(V value, long confirmedAt) {}

        private final Map<K, Entry<V>> entries = new HashMap<>();

        void add(K key, V value, long summaries) {
            entries.put(key, new Entry<>(value, summaries + CONFIRMING_SUMMARIES));
        }

        Map<K, V> addTo(Map<K, V> current, SummarySource.Reading reading) {
            entries.values()
                    .removeIf(entry ->
                            reading.isLive() || entry.confirmedAt() <= reading.summaries());
            var all = PersistentMap.copyOf(current);
            for (Map.Entry<K, Entry<V>> entry : entries.entrySet()) {
                if (!all.containsKey(entry.getKey())) {
                    all = all.with(entry.getKey(), entry.getValue().value());
                }
            }
            return all;
        }
    }

    /** The summary may lack a pod of a deleted copy, beside which no successor may start. */
    private final Lingering<ResourceKey, WorkloadReport> stopped = new Lingering<>();

    /** The summary may not show the orphans of a deleted workload yet. */
    private final Lingering<String, Integer> adoptable = new Lingering<>();

    private Map<ResourceKey, WorkloadReport> lastReports = PersistentMap.empty();
    private Map<String, Integer> lastAdoptable = PersistentMap.empty();

    /**
     * Returns the corrected form of the next observation.
     *
     * @param runsAlone selects the workloads that must not run in two members
     */
    MemberView.Observation correct(
            MemberView.Observation next,
            SummarySource.Reading reading,
            Predicate<ResourceKey> runsAlone) {
        MemberFacts facts = next.facts();
        for (ResourceKey key : PersistentMap.changedKeys(lastReports, next.workloads())) {
            if (hasCopy(lastReports, key)
                    && !hasCopy(next.workloads(), key)
                    && runsAlone.test(key)) {
                stopped.add(
                        key,
                        WorkloadReport.ofOrphanedPods(ResourceVector.ZERO, 0),
                        reading.summaries());
            }
        }
        for (String id : PersistentMap.changedKeys(lastAdoptable, facts.adoptable())) {
            Integer replicas = lastAdoptable.get(id);
            if (replicas != null && !facts.adoptable().containsKey(id)) {
                adoptable.add(id, replicas, reading.summaries());
            }
        }
        lastReports = next.workloads();
        lastAdoptable = facts.adoptable();
        Map<ResourceKey, WorkloadReport> reports = stopped.addTo(lastReports, reading);
        return next.with()
                .workloads(reading.isLate() ? withoutVerdicts(reports) : reports)
                .facts(facts.withAdoptable(adoptable.addTo(lastAdoptable, reading)))
                .build();
    }

    private static boolean hasCopy(Map<ResourceKey, WorkloadReport> reports, ResourceKey key) {
        WorkloadReport report = reports.get(key);
        return report != null && report.runsPods() && !report.contentDigest().isEmpty();
    }

    /** A pod that lacked room in a late summary may run by now, so its replica must not move. */
    private static Map<ResourceKey, WorkloadReport> withoutVerdicts(
            Map<ResourceKey, WorkloadReport> reports) {
        var all = PersistentMap.copyOf(reports);
        for (Map.Entry<ResourceKey, WorkloadReport> entry : reports.entrySet()) {
            if (entry.getValue().lacksRoom()) {
                all = all.with(entry.getKey(), entry.getValue().withoutLackOfRoom());
            }
        }
        return all;
    }
}
