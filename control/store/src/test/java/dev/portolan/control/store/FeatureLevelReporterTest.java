package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.MemoryCommandLog;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FeatureLevel;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.control.store.state.StateFormatException;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tests rolling upgrades in a cluster of mixed versions. The feature level is the version of the
 * state machine's behavior, and may rise only once every node has reported support for it. A node
 * fails if it receives a command that its version does not support.
 */
class FeatureLevelReporterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final FeatureLevel NEW = FeatureLevel.NEWEST;
    private static final FeatureLevel OLD = FeatureLevel.FIRST;

    @Test
    void clusterStaysAtLevelOfOldestNode() {
        List<Node> nodes = cluster(NEW, NEW, OLD);
        nodes.forEach(Node::report);
        nodes.forEach(node -> assertThat(node.write()).isInstanceOf(StoreResult.WriteResult.class));

        assertThat(nodes)
                .allSatisfy(node -> assertThat(node.state().level()).isEqualTo(FeatureLevel.FIRST));
        assertIdenticalStates(nodes);
    }

    @Test
    void levelRisesAfterLastUpgradeAndWritesContinue() {
        List<Node> nodes = cluster(NEW, NEW, OLD);
        nodes.forEach(Node::report);
        nodes.forEach(Node::write);
        Node upgraded = nodes.get(2).upgradeTo(NEW);
        List<Node> upgradedNodes = List.of(nodes.get(0), nodes.get(1), upgraded);
        upgraded.report();

        assertThat(upgradedNodes)
                .allSatisfy(node ->
                        assertThat(node.write()).isInstanceOf(StoreResult.WriteResult.class))
                .allSatisfy(node -> assertThat(node.state().level()).isEqualTo(NEW));
        assertThat(upgradedNodes)
                .allSatisfy(node -> assertThat(node.reporter.nextCommand()).isEmpty());
        assertIdenticalStates(upgradedNodes);
    }

    @Test
    void levelDoesNotRiseUntilEveryNodeHasReported() {
        List<Node> nodes = cluster(NEW, NEW, NEW);
        nodes.get(0).report();
        nodes.get(1).report();

        assertThat(nodes.get(0).state().level()).isEqualTo(FeatureLevel.FIRST);
        nodes.get(2).report();
        assertThat(nodes.get(0).state().level()).isEqualTo(NEW);
    }

    @Test
    void decodingFailsForUnsupportedLevel() {
        StoreCommand raise =
                new StoreCommand.RaiseLevel(new FeatureLevel(NEW.value() + 1), List.of("a"));
        byte[] bytes = CommandCodec.encode(new CommandRequest(new RequestId("a", 1), raise));

        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(StateFormatException.class)
                .hasMessageContaining("start a newer version on this node");
    }

    private static List<Node> cluster(FeatureLevel... versions) {
        List<Node> nodes = new ArrayList<>();
        for (FeatureLevel version : versions) {
            nodes.add(new Node("node-" + (nodes.size() + 1), version));
        }
        List<MemoryCommandLog> logs =
                MemoryCommandLog.createGroup(List.<StateMachine>copyOf(nodes));
        List<String> names = nodes.stream().map(node -> node.name).toList();
        for (int i = 0; i < nodes.size(); i++) {
            nodes.get(i).join(logs.get(i), names);
        }
        return nodes;
    }

    private static void assertIdenticalStates(List<Node> nodes) {
        assertThat(nodes)
                .extracting(node -> SnapshotCodec.encode(node.state()))
                .allSatisfy(bytes ->
                        assertThat(bytes)
                                .isEqualTo(SnapshotCodec.encode(nodes.getFirst().state())));
    }

    private static final class Node implements StateMachine {
        private final String name;
        private final StateMachineReplica replica =
                new StateMachineReplica(
                        new LocalState(FederationState.empty()), new InlineSnapshotStore());
        private FeatureLevel version;
        private MemoryCommandLog log;
        private CommandProposer proposer;
        private FeatureLevelReporter reporter;
        private List<String> peers = List.of();
        private int writeCount;

        Node(String name, FeatureLevel version) {
            this.name = name;
            this.version = version;
            this.log = MemoryCommandLog.createGroup(List.<StateMachine>of(this)).getFirst();
            this.proposer = new CommandProposer(log, replica, name, TIMEOUT);
            this.reporter =
                    new FeatureLevelReporter(proposer, replica::state, name, () -> peers, version);
        }

        void join(MemoryCommandLog sharedLog, List<String> nodeNames) {
            log = sharedLog;
            peers = nodeNames;
            start();
        }

        /** Simulates a restart with a newer version, keeping the state. */
        Node upgradeTo(FeatureLevel newer) {
            version = newer;
            start();
            return this;
        }

        private void start() {
            proposer = new CommandProposer(log, replica, name, TIMEOUT);
            reporter =
                    new FeatureLevelReporter(proposer, replica::state, name, () -> peers, version);
        }

        void report() {
            Optional<StoreCommand> next = reporter.nextCommand();
            while (next.isPresent()) {
                proposer.propose(next.get());
                next = reporter.nextCommand();
            }
        }

        StoreResult write() {
            writeCount++;
            return proposer.propose(
                    new StoreCommand.Transact(
                            List.of(
                                    Write.create(
                                            new ResourceKey(
                                                    ResourceType.CONFIG_MAPS,
                                                    Namespace.of(name),
                                                    "c" + writeCount),
                                            Document.parse("{}")))));
        }

        FederationState state() {
            return replica.state();
        }

        @Override
        public void apply(LogIndex index, Term term, byte[] command) {
            assertThat(version.includes(CommandCodec.decode(command).command().requiredLevel()))
                    .as("%s at version %s receives only commands that it supports", name, version)
                    .isTrue();
            replica.apply(index, term, command);
        }

        @Override
        public byte[] snapshot(LogIndex index) {
            return replica.snapshot(index);
        }

        @Override
        public LogIndex restore(LogIndex index, byte[] snapshot) {
            return replica.restore(index, snapshot);
        }
    }
}
