package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import dev.portolan.control.store.watch.LocalState;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tests rolling upgrades to a future feature level, which may become active only once every node
 * has reported support for it. The commands bypass the log, because this version refuses to decode
 * a level that it does not support.
 */
class FeatureLevelReporterTest {
    private static final FeatureLevel CURRENT = FeatureLevel.NEWEST;
    private static final FeatureLevel FUTURE = new FeatureLevel(CURRENT.value() + 1);

    private final List<String> nodes = new ArrayList<>(List.of("a", "b", "c"));
    private FederationState state = FederationState.empty();

    @Test
    void levelRisesAfterTheLastUpgrade() {
        report("c", CURRENT);
        report("a", FUTURE);
        report("b", FUTURE);
        assertThat(state.level()).isEqualTo(CURRENT);

        report("c", FUTURE);
        assertThat(state.level()).isEqualTo(FUTURE);
        assertThat(nodes)
                .allSatisfy(node -> assertThat(reporter(node, FUTURE).nextCommand()).isEmpty());
    }

    @Test
    void levelDoesNotRiseUntilEveryNodeHasReported() {
        report("a", FUTURE);
        report("b", FUTURE);
        assertThat(state.level()).isEqualTo(FeatureLevel.BASELINE);

        report("c", FUTURE);
        assertThat(state.level()).isEqualTo(FUTURE);
    }

    @Test
    void levelRisesOnceTheLastOldNodeHasLeft() {
        report("c", CURRENT);
        report("a", FUTURE);
        report("b", FUTURE);

        nodes.remove("c");
        report("a", FUTURE);

        assertThat(state.level()).isEqualTo(FUTURE);
        assertThat(state.reportedLevel("c")).isEmpty();
    }

    @Test
    void stateMachineIgnoresALevelThatANodeDoesNotSupport() {
        report("c", CURRENT);
        report("a", FUTURE);
        report("b", FUTURE);

        assertThat(state.apply(new StoreCommand.RaiseLevel(FUTURE, nodes)).next().level())
                .isEqualTo(CURRENT);
    }

    @Test
    void refusesALogEntryThatActivatesAnUnsupportedLevel() {
        StoreCommand raise = new StoreCommand.RaiseLevel(FUTURE, nodes);
        byte[] bytes = CommandCodec.encode(new CommandRequest(new RequestId("a", 1), raise));

        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(StateFormatException.class)
                .hasMessageContaining("start a newer version on this node");
    }

    @Test
    void readsReportsOfAnUnsupportedLevelButRefusesASnapshotAtIt() {
        report("a", FUTURE);
        assertThat(SnapshotCodec.decode(SnapshotCodec.encode(state)).reportedLevel("a"))
                .contains(FUTURE);

        nodes.forEach(node -> report(node, FUTURE));
        assertThatThrownBy(() -> SnapshotCodec.decode(SnapshotCodec.encode(state)))
                .isInstanceOf(StateFormatException.class)
                .hasMessageContaining("start a newer version on this node");
    }

    @Test
    void forgetsReplacedNodesWithoutAnUpgrade() {
        nodes.forEach(node -> report(node, CURRENT));
        for (int i = 0; i < 20; i++) {
            nodes.set(2, "pod-" + i);
            report("pod-" + i, CURRENT);
        }

        assertThat(state.reportedLevel("pod-0")).isEmpty();
        assertThat(nodes).allMatch(node -> state.reportedLevel(node).isPresent());
    }

    /** Applies the commands of a node's reporter until it has none. */
    private void report(String node, FeatureLevel supported) {
        FeatureLevelReporter reporter = reporter(node, supported);
        Optional<StoreCommand> next = reporter.nextCommand();
        while (next.isPresent()) {
            state = state.apply(next.get()).next();
            next = reporter.nextCommand();
        }
    }

    private FeatureLevelReporter reporter(String node, FeatureLevel supported) {
        var replica = new StateMachineReplica(new LocalState(state), new InlineSnapshotStore());
        MemoryCommandLog log =
                MemoryCommandLog.createGroup(List.<StateMachine>of(replica)).getFirst();
        var proposer = new CommandProposer(log, replica, node, Duration.ofSeconds(20));
        return new FeatureLevelReporter(proposer, () -> state, node, () -> nodes, supported);
    }
}
