package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.log.MemoryCommandLog;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.Lease;
import dev.portolan.control.store.state.RandomCommands;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.WatchEvent;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A seeded simulation of three replicas of one log, with commands based on stale state, duplicate
 * and late requests, leases, plans and watches. Replicas are paused, restored from snapshots and
 * elected at random. The first replica is never paused and provides the reference history.
 */
class ControlSimulationTest {
    private static final int NODES = 3;
    private static final int STEPS = 150;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final List<String> LEASES = List.of("writer", "mover");

    private final List<LocalState> localStates = new ArrayList<>();
    private final List<MemoryCommandLog> logs;
    private final List<String> clients = new ArrayList<>();
    private final Map<String, Long> sequences = new HashMap<>();
    private final List<byte[]> sent = new ArrayList<>();
    private final List<WatchEvent> history = new ArrayList<>();
    private final List<SimulatedWatcher> watchers = new ArrayList<>();
    private final Map<String, Lease> leases = new HashMap<>();
    private Instant now = Instant.EPOCH;

    ControlSimulationTest() {
        List<StateMachine> replicas = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            LocalState localState = new LocalState(FederationState.empty());
            localStates.add(localState);
            replicas.add(new StateMachineReplica(localState, new InlineSnapshotStore()));
        }
        logs = MemoryCommandLog.createGroup(replicas);
    }

    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void neverOvercommitsCapacitySharesLeasesOrLosesOrRepeatsEvents(long seed) throws Exception {
        Random random = new Random(seed);
        initializeCluster(random);
        for (int i = 0; i < STEPS; i++) {
            now = now.plusMillis(random.nextInt(400));
            switch (random.nextInt(12)) {
                case 0 -> injectFault(random);
                case 1 -> logs.getFirst().propose(sent.get(random.nextInt(sent.size())), TIMEOUT);
                case 2 -> startRandomWatch(random);
                case 3, 4 -> acquireOrReleaseLease(random);
                default -> proposeRandomCommand(random);
            }
            recordHistoryAndCheckCapacity(seed);
        }
        logs.forEach(MemoryCommandLog::resume);
        for (SimulatedWatcher watcher : watchers) {
            watcher.assertMatchesHistory(history);
        }
        byte[] expected = SnapshotCodec.encode(referenceState());
        assertThat(localStates)
                .extracting(localState -> SnapshotCodec.encode(localState.state()))
                .allSatisfy(bytes -> assertThat(bytes).isEqualTo(expected));
    }

    private FederationState referenceState() {
        return localStates.getFirst().state();
    }

    private void initializeCluster(Random random) {
        RetentionLimits limits =
                new RetentionLimits(20 + random.nextInt(60), 1 << 20, 1 + random.nextInt(20), 2);
        clients.add(openSession());
        propose(new StoreCommand.Configure(limits));
        clients.clear();
        clients.add(openSession());
        clients.add(openSession());
    }

    private String openSession() {
        CommandRequest request =
                new CommandRequest(
                        new RequestId("opening", 1), new StoreCommand.OpenSession("node"));
        FederationState before = referenceState();
        StoreResult opened = before.apply(request).result();
        logs.getFirst().propose(CommandCodec.encode(request), TIMEOUT);
        return ((StoreResult.SessionOpened) opened).client();
    }

    private void proposeRandomCommand(Random random) {
        FederationState possiblyStale = localStates.get(random.nextInt(NODES)).state();
        propose(RandomCommands.next(possiblyStale, random));
    }

    private StoreResult propose(StoreCommand command) {
        String client = clients.get(sent.size() % clients.size());
        RequestId id = new RequestId(client, sequences.merge(client, 1L, Long::sum));
        byte[] bytes = CommandCodec.encode(new CommandRequest(id, command));
        sent.add(bytes);
        logs.getFirst().propose(bytes, TIMEOUT);
        return referenceState().resultOf(id).orElseThrow();
    }

    /**
     * Acquires or releases a random lease, and checks that an unexpired lease never passes to
     * another holder.
     */
    private void acquireOrReleaseLease(Random random) {
        String name = LEASES.get(random.nextInt(LEASES.size()));
        String holder = "holder-" + random.nextInt(3);
        if (random.nextInt(4) == 0) {
            propose(new StoreCommand.ReleaseLease(name, holder));
            leases.computeIfPresent(
                    name, (leaseName, held) -> held.holder().equals(holder) ? null : held);
            return;
        }
        Duration ttl = Duration.ofMillis(200 + random.nextInt(2_000));
        StoreResult result = propose(new StoreCommand.AcquireLease(name, holder, ttl, now));
        Lease current = ((StoreResult.LeaseResult) result).lease();
        Lease before = leases.get(name);
        if (before != null && before.expires().isAfter(now)) {
            assertThat(current.holder()).isEqualTo(before.holder());
            assertThat(current.expires()).isAfterOrEqualTo(before.expires());
        } else {
            assertThat(current.holder()).isEqualTo(holder);
        }
        if (current.holder().equals(holder)) {
            assertThat(current.expires()).isAfterOrEqualTo(now.plus(ttl));
        }
        leases.put(name, current);
    }

    private void startRandomWatch(Random random) {
        LocalState localState = localStates.get(random.nextInt(NODES));
        long floor = localState.state().compactedRevision().value();
        long newest = localState.state().revision().value();
        Revision from = new Revision(floor + random.nextInt((int) (newest - floor) + 1));
        List<ResourceType> types =
                random.nextBoolean() ? List.of() : List.of(ResourceType.CONFIG_MAPS);
        Namespace namespace = random.nextInt(3) == 0 ? Namespace.of("n1") : Namespace.NONE;
        watchers.add(new SimulatedWatcher(localState, types, namespace, from));
    }

    private void injectFault(Random random) {
        MemoryCommandLog follower = logs.get(1 + random.nextInt(NODES - 1));
        switch (random.nextInt(4)) {
            case 0 -> follower.pause();
            case 1 -> follower.resume();
            case 2 -> follower.restoreFrom(logs.getFirst());
            default -> logs.get(random.nextInt(NODES)).becomeLeader();
        }
    }

    private void recordHistoryAndCheckCapacity(long seed) {
        Revision lastRecorded = history.isEmpty() ? Revision.ZERO : history.getLast().revision();
        List<WatchEvent> newEvents = referenceState().changesAfter(lastRecorded).orElseThrow();
        history.addAll(newEvents);
        for (String cluster : RandomCommands.CLUSTERS) {
            assertThat(reservedOn(new ClusterName(cluster)).cpu().value())
                    .as("seed %d: %s", seed, cluster)
                    .isLessThanOrEqualTo(RandomCommands.CORES * 1000L);
        }
    }

    private ResourceVector reservedOn(ClusterName cluster) {
        return referenceState().list(ResourceType.PLACEMENTS, Namespace.NONE).stream()
                .map(object -> Placement.read(object.content()).spec().reservedOn(cluster))
                .reduce(ResourceVector.ZERO, ResourceVector::plus);
    }
}
