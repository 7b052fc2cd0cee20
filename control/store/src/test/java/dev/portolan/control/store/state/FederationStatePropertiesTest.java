package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.MemoryCommandLog;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Property tests with seeded random commands, on replicas that lag, restore snapshots and receive
 * duplicate requests.
 */
class FederationStatePropertiesTest {
    private static final int HISTORY_LIMIT = 40;
    private static final int COMMANDS = 150;
    private static final int SESSIONS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void replicasStayIdenticalAcrossSnapshotRestores(long seed) {
        Random random = new Random(seed);
        List<Replica> replicas = List.of(new Replica(), new Replica(), new Replica());
        List<MemoryCommandLog> logs =
                MemoryCommandLog.createGroup(List.<StateMachine>copyOf(replicas));
        var open =
                new CommandRequest(new RequestId("opening", 1), new StoreCommand.OpenSession("c"));
        for (int i = 0; i < SESSIONS; i++) {
            logs.get(0).propose(CommandCodec.encode(open), TIMEOUT);
        }
        List<byte[]> sent = new ArrayList<>();
        for (int i = 1; i <= COMMANDS; i++) {
            if (random.nextInt(10) == 0) {
                injectFault(logs, random);
            }
            CommandRequest request =
                    new CommandRequest(
                            new RequestId("c#" + (1 + random.nextInt(SESSIONS)), i),
                            RandomCommands.next(replicas.get(0).state, random));
            byte[] bytes =
                    random.nextInt(8) == 0 && !sent.isEmpty()
                            ? sent.get(random.nextInt(sent.size()))
                            : CommandCodec.encode(request);
            sent.add(bytes);
            logs.get(0).propose(bytes, TIMEOUT);
        }
        logs.forEach(MemoryCommandLog::resume);

        assertThat(replicas.get(0).state.size()).isPositive();
        byte[] expected = SnapshotCodec.encode(replicas.get(0).state);
        for (Replica replica : replicas) {
            assertThat(SnapshotCodec.encode(replica.state)).isEqualTo(expected);
            assertThat(SnapshotCodec.encode(SnapshotCodec.decode(expected))).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void commitsNeverExceedClusterCapacity(long seed) {
        Random random = new Random(seed);
        FederationState state =
                FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT));
        for (int i = 0; i < COMMANDS; i++) {
            state = state.apply(RandomCommands.next(state, random)).next();

            for (String cluster : RandomCommands.CLUSTERS) {
                ResourceVector reserved = reservedOn(state, new ClusterName(cluster));
                assertThat(reserved.cpu().value())
                        .as("seed %d: %s", seed, cluster)
                        .isLessThanOrEqualTo(RandomCommands.CORES * 1000L);
            }
            assertThat(state.ledger())
                    .as("seed %d", seed)
                    .satisfies(FederationStatePropertiesTest::assertTotalsMatchPlacements);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void historyReconstructsEveryRetainedRevision(long seed) {
        Random random = new Random(seed);
        FederationState state =
                FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT));
        Map<Revision, List<StoredObject>> listsByRevision = new TreeMap<>();
        for (int i = 0; i < COMMANDS; i++) {
            StateTransition transition = state.apply(RandomCommands.next(state, random));
            assertThat(transition.next().revision().value())
                    .isEqualTo(state.revision().value() + transition.events().size());
            state = transition.next();
            listsByRevision.put(
                    state.revision(), state.list(ResourceType.CONFIG_MAPS, Namespace.NONE));
        }
        for (Map.Entry<Revision, List<StoredObject>> expectedList : listsByRevision.entrySet()) {
            Optional<List<StoredObject>> actual =
                    state.listAt(ResourceType.CONFIG_MAPS, Namespace.NONE, expectedList.getKey());
            assertThat(actual.isPresent())
                    .isEqualTo(expectedList.getKey().compareTo(state.compactedRevision()) >= 0);
            actual.ifPresent(list ->
                    assertThat(list).as("seed %d", seed).isEqualTo(expectedList.getValue()));
        }
        assertThat(state.changesAfter(state.compactedRevision()).orElseThrow())
                .extracting(WatchEvent::revision)
                .isSorted()
                .hasSizeLessThanOrEqualTo(HISTORY_LIMIT);
    }

    private static void injectFault(List<MemoryCommandLog> logs, Random random) {
        MemoryCommandLog follower = logs.get(1 + random.nextInt(2));
        switch (random.nextInt(4)) {
            case 0 -> follower.pause();
            case 1 -> follower.resume();
            case 2 -> follower.restoreFrom(logs.get(0));
            default -> logs.get(random.nextInt(3)).becomeLeader();
        }
    }

    private static ResourceVector reservedOn(FederationState state, ClusterName cluster) {
        return state.list(ResourceType.PLACEMENTS, Namespace.NONE).stream()
                .map(object -> Placement.read(object.content()).spec().reservedOn(cluster))
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }

    private static void assertTotalsMatchPlacements(CapacityLedger ledger) {
        Map<ClusterName, ResourceVector> sums = new TreeMap<>();
        for (CapacityLedger.PlacementUsage usage : ledger.placements().values()) {
            usage.charged()
                    .forEach(
                            (cluster, amount) -> sums.merge(cluster, amount, ResourceVector::plus));
        }
        sums.values().removeIf(ResourceVector.ZERO::equals);
        assertThat(ledger.totals().values()).containsExactlyElementsOf(sums.values());
    }

    private static final class Replica implements StateMachine {
        private FederationState state =
                FederationState.empty(RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT));

        @Override
        public void apply(LogIndex index, Term term, byte[] command) {
            state = state.apply(term, CommandCodec.decode(command)).next();
        }

        @Override
        public byte[] snapshot(LogIndex index) {
            return SnapshotCodec.encode(state);
        }

        @Override
        public LogIndex restore(LogIndex index, byte[] snapshot) {
            state = SnapshotCodec.decode(snapshot);
            return index;
        }
    }
}
