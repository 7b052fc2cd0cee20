package dev.portolan.control;

import dev.portolan.control.state.Command;
import dev.portolan.control.state.FeatureLevel;
import dev.portolan.control.state.FederationState;
import dev.portolan.model.resource.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A startup task that reports the highest {@link FeatureLevel} this node supports. The last node to report raises the cluster's level to the lowest one reported, which completes a rolling upgrade.
 */
final class FeatureLevels implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevels.class);
    private static final Duration AGAIN = Duration.ofSeconds(1);

    private final Proposer proposer;
    private final Supplier<FederationState> state;
    private final String self;
    private final Supplier<List<String>> nodes;
    private final FeatureLevel known;
    private final Thread thread = Thread.ofVirtual().name("feature-level").unstarted(this::run);

    /**
 * @param nodes supplies the names of all control nodes
 * @param known the highest level that this version supports
 */
    FeatureLevels(
            Proposer proposer,
            Supplier<FederationState> state,
            String self,
            Supplier<List<String>> nodes,
            FeatureLevel known) {
        this.proposer = proposer;
        this.state = state;
        this.self = self;
        this.nodes = nodes;
        this.known = known;
    }

    /**
 * Starts reporting in the background, retrying until the report is committed.
 */
    void start() {
        thread.start();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /**
 * Returns the next command to propose: first this node's report, then a raise of the level if possible. Returns empty when done.
 */
    Optional<Command> next() {
        FederationState now = state.get();
        if (!now.reportOf(self).equals(Optional.of(known))) {
            return Optional.of(new Command.ReportLevel(self, known));
        }
        List<String> all = nodes.get();
        List<FeatureLevel> reports =
                all.stream().flatMap(node -> now.reportOf(node).stream()).toList();
        return reports.stream()
                .min(FeatureLevel::compareTo)
                .filter(lowest -> reports.size() == all.size() && !now.level().includes(lowest))
                .map(lowest -> new Command.RaiseLevel(lowest, all));
    }

    private void run() {
        try {
            boolean isDone = false;
            while (!isDone) {
                try {
                    Optional<Command> next = next();
                    next.ifPresent(proposer::propose);
                    isDone = next.isEmpty();
                } catch (StoreException e) {
                    LOG.info(
                            "node={} level={} reported=false cause=\"{}\"",
                            self,
                            known,
                            e.getMessage());
                    Thread.sleep(AGAIN);
                }
            }
            LOG.info("node={} level={} in_force={}", self, known, state.get().level());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
