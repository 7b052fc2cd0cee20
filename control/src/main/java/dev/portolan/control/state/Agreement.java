package dev.portolan.control.state;

import java.util.List;
import java.util.Optional;

/**
 * The replicated configuration of the state machine itself: its feature level and retention limits. Immutable.
 * @param level the active feature level
 * @param reports the highest level that each node supports, by node name
 */
record Agreement(FeatureLevel level, SortedTree<String, FeatureLevel> reports, Limits limits) {
    static Agreement initial(Limits limits) {
        return new Agreement(FeatureLevel.FIRST, SortedTree.empty(), limits);
    }

    Agreement with(Limits changed) {
        return new Agreement(level, reports, changed);
    }

    Agreement withoutReports() {
        return new Agreement(level, SortedTree.empty(), limits);
    }

    Agreement with(Command.ReportLevel report) {
        return new Agreement(level, reports.put(report.node(), report.level()), limits);
    }

    /**
 * Returns a copy at the requested level if that level is higher and all listed nodes support it, dropping the reports of other nodes. Otherwise returns this.
 */
    Agreement with(Command.RaiseLevel raise) {
        if (level.includes(raise.level()) || !allKnow(raise.level(), raise.nodes())) {
            return this;
        }
        SortedTree<String, FeatureLevel> kept = SortedTree.empty();
        for (String node : raise.nodes()) {
            kept = kept.put(node, reports.get(node).orElseThrow());
        }
        return new Agreement(raise.level(), kept, limits);
    }

    private boolean allKnow(FeatureLevel wanted, List<String> nodes) {
        return nodes.stream()
                .map(reports::get)
                .map(known -> known.filter(one -> one.includes(wanted)))
                .allMatch(Optional::isPresent);
    }
}
