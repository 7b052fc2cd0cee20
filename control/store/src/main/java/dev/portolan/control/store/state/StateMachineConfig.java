package dev.portolan.control.store.state;

import dev.portolan.model.collection.PersistentSortedMap;

import java.util.List;
import java.util.Optional;

/**
 * The replicated configuration of the state machine itself: its feature level, and its limits on
 * the watch history and request deduplication. The feature level versions the state machine's
 * behavior, so that all replicas switch at the same log entry after a rolling upgrade. Immutable.
 *
 * @param level the active feature level
 * @param reports the highest level that each node supports, by node name
 */
record StateMachineConfig(
        FeatureLevel level,
        PersistentSortedMap<String, FeatureLevel> reports,
        RetentionLimits limits) {
    static StateMachineConfig initial(RetentionLimits limits) {
        return new StateMachineConfig(FeatureLevel.BASELINE, PersistentSortedMap.empty(), limits);
    }

    StateMachineConfig with(RetentionLimits newLimits) {
        return new StateMachineConfig(level, reports, newLimits);
    }

    StateMachineConfig withoutReports() {
        return new StateMachineConfig(level, PersistentSortedMap.empty(), limits);
    }

    StateMachineConfig with(StoreCommand.ReportLevel report) {
        return new StateMachineConfig(level, reports.put(report.node(), report.level()), limits);
    }

    /**
     * Returns a copy at the requested level if that level is not lower and all listed nodes support
     * it, dropping the reports of other nodes. Otherwise returns this.
     */
    StateMachineConfig with(StoreCommand.RaiseLevel raise) {
        if (!raise.level().includes(level) || !allSupport(raise.level(), raise.nodes())) {
            return this;
        }
        PersistentSortedMap<String, FeatureLevel> currentReports = PersistentSortedMap.empty();
        for (String node : raise.nodes()) {
            currentReports = currentReports.put(node, reports.get(node).orElseThrow());
        }
        return new StateMachineConfig(raise.level(), currentReports, limits);
    }

    private boolean allSupport(FeatureLevel required, List<String> nodes) {
        return nodes.stream()
                .map(reports::get)
                .map(report -> report.filter(supported -> supported.includes(required)))
                .allMatch(Optional::isPresent);
    }
}
