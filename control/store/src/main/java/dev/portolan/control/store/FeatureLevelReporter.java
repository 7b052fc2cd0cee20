package dev.portolan.control.store;

import dev.portolan.control.store.state.FeatureLevel;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.model.resource.StoreException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A task that reports the highest {@link FeatureLevel}, or version of the state machine's behavior,
 * that this node supports. The last node to report raises the cluster's level to the lowest one
 * reported, which completes a rolling upgrade. The task keeps checking, because the last old node
 * may leave later, and a restore clears the reports.
 */
public final class FeatureLevelReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelReporter.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * Beyond this many reports, those of former nodes are dropped. On etcd, every pod has a new
     * name.
     */
    private static final int MAX_REPORTS = 16;

    private final CommandProposer proposer;
    private final Supplier<FederationState> state;
    private final String self;
    private final Supplier<List<String>> nodes;
    private final FeatureLevel supportedLevel;
    private final Thread thread = Thread.ofVirtual().name("feature-level").unstarted(this::run);

    /**
     * @param nodes supplies the names of all control nodes
     * @param supportedLevel the highest level that this version supports
     */
    public FeatureLevelReporter(
            CommandProposer proposer,
            Supplier<FederationState> state,
            String self,
            Supplier<List<String>> nodes,
            FeatureLevel supportedLevel) {
        this.proposer = proposer;
        this.state = state;
        this.self = self;
        this.nodes = nodes;
        this.supportedLevel = supportedLevel;
    }

    /** Starts reporting in the background. */
    public void start() {
        thread.start();
    }

    @Override
    public void close() {
        thread.interrupt();
    }

    /**
     * Returns the next command to propose: first this node's report, then a raise of the level if
     * possible. Returns empty if there is nothing to do now.
     */
    Optional<StoreCommand> nextCommand() {
        FederationState current = state.get();
        if (!current.reportedLevel(self).equals(Optional.of(supportedLevel))) {
            return Optional.of(new StoreCommand.ReportLevel(self, supportedLevel));
        }
        boolean hasTooMany = current.reportedLevelCount() > MAX_REPORTS;
        if (current.level().includes(supportedLevel) && !hasTooMany) {
            return Optional.empty();
        }
        List<String> nodeNames = nodes.get();
        List<FeatureLevel> reports =
                nodeNames.stream().flatMap(node -> current.reportedLevel(node).stream()).toList();
        boolean canPrune = hasTooMany && current.reportedLevelCount() > nodeNames.size();
        return reports.stream()
                .min(FeatureLevel::compareTo)
                .filter(lowest -> reports.size() == nodeNames.size())
                .filter(lowest ->
                        lowest.equals(current.level())
                                ? canPrune
                                : lowest.includes(current.level()))
                .map(lowest -> new StoreCommand.RaiseLevel(lowest, nodeNames));
    }

    private void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                try {
                    Optional<StoreCommand> command = nextCommand();
                    if (command.isEmpty()) {
                        Thread.sleep(RETRY_DELAY);
                        continue;
                    }
                    proposer.propose(command.get());
                    LOG.info(
                            "node={} level={} active_level={}",
                            self,
                            supportedLevel,
                            state.get().level());
                } catch (StoreException e) {
                    LOG.info(
                            "node={} level={} reported=false cause=\"{}\"",
                            self,
                            supportedLevel,
                            e.getMessage());
                    Thread.sleep(RETRY_DELAY);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
