package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupHost;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.lease.WitnessVote;
import dev.portolan.replication.mover.TransferHello;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A volume agent for the fencing simulation: the real {@link EpochLedger}, {@link WriteFence},
 * {@link WitnessVote} and {@link TransferAdmission} over a volume that is a list of integers.
 * Persistent state survives {@link #restart}. A paused agent does nothing, and handles pending
 * responses when it resumes.
 *
 * <p>As primary, the agent writes under a lease and sends numbered snapshots (generations) to its
 * peers. Each grant of that role has a higher epoch, the fencing token.
 */
public final class SimulatedAgent {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    /** The simulated clock and network, and the callbacks that record history. */
    public interface Environment {
        long nowMillis();

        /** Returns the time by which all wall clocks have jumped ahead of {@link #nowMillis}. */
        default long jumpedMillis() {
            return 0;
        }

        /** Returns true once fault injection has ended. */
        boolean isFaultFree();

        RandomGenerator random();

        long snapshotIntervalMillis(VolumeGroup.Spec spec);

        void schedule(long delayMillis, Runnable action);

        /** Sends a message, which may be lost or delayed, to another member's agent. */
        void send(ClusterName from, ClusterName to, Consumer<SimulatedAgent> delivery);

        /** Called after every event that may open a write gate. */
        void checkGates();

        void onWrite(ClusterName member, long epoch, int value);

        void onSnapshot(Generation number, int writes);

        void onPromotion(ClusterName member, long epoch, List<Integer> content);
    }

    private record Snapshot(GenerationId id, long timeMillis, List<Integer> content) {}

    private final ClusterName self;
    private final GroupName group;
    private final Environment environment;
    private final double clockRate;
    private final TreeMap<GenerationId, Snapshot> generations = new TreeMap<>();
    private final List<Runnable> deferredActions = new ArrayList<>();
    private List<Integer> volume = new ArrayList<>();
    private WriteFence fence;
    private Optional<VolumeGroup.Spec> observedSpec = Optional.empty();
    private Optional<VolumeGroup.Spec> storedSpec = Optional.empty();
    private VolumeGroupStatus status = VolumeGroupStatus.EMPTY;
    private boolean paused;
    private boolean podsOutliveAgent;
    private boolean apiServerUp = true;
    private boolean volumeReplaced;
    private boolean restoresFail;

    /** The fence of the previous process, whose lease the watchdog still enforces. */
    private Optional<WriteFence> watchdogFence = Optional.empty();

    /** The snapshot that a running Restore has chosen, which retention spares. */
    private Optional<Snapshot> prepared = Optional.empty();

    private int incarnation;
    private long nextWitnessRequestMillis;
    private Optional<GenerationId> lastSent = Optional.empty();
    private long lastSnapshotMillis = Integer.MIN_VALUE;

    public SimulatedAgent(
            ClusterName self, GroupName group, Environment environment, double clockRate) {
        this.self = self;
        this.group = group;
        this.environment = environment;
        this.clockRate = clockRate;
        fence = WriteFence.closed(EpochLedger.initial(group.toString(), group.namespace()));
    }

    /** Stores a spec in the member's API. The agent reads it at its next tick. */
    public void applySpec(VolumeGroup.Spec spec) {
        storedSpec = Optional.of(spec);
    }

    public Optional<VolumeGroup> volumeGroup() {
        return storedSpec.map(spec ->
                new VolumeGroup(group.namespace(), VolumeGroup.objectName(group), spec, status));
    }

    public void setApiServerUp(boolean up) {
        apiServerUp = up;
    }

    /** Gives the claim a new, empty volume, as if it had been deleted and created again. */
    public void replaceVolume() {
        volume = new ArrayList<>();
        volumeReplaced = true;
    }

    public boolean hasNoSnapshot() {
        return generations.isEmpty();
    }

    public void setRestoresFail(boolean fail) {
        restoresFail = fail;
    }

    public boolean isApiServerUp() {
        return apiServerUp;
    }

    /**
     * Stops the agent until {@link #resume}.
     *
     * @param podsKeepRunning whether only the agent stops, so that pods write until the lease ends
     */
    public void pause(boolean podsKeepRunning) {
        paused = true;
        podsOutliveAgent = podsKeepRunning;
        environment.checkGates();
    }

    public void resume() {
        paused = false;
        deferredActions.forEach(action -> environment.schedule(0, () -> whenRunning(action)));
        deferredActions.clear();
        environment.checkGates();
    }

    public boolean isPaused() {
        return paused && !podsOutliveAgent;
    }

    /** Restarts the process, which loses its votes and other in-memory state. */
    public void restart() {
        if (fence.lease().isPresent()) {
            watchdogFence = Optional.of(fence);
        }
        fence = WriteFence.closed(fence.ledger());
        observedSpec = Optional.empty();
        incarnation++;
    }

    public Optional<LeaseTerms> terms() {
        return fence.terms();
    }

    public boolean isWritable() {
        return !isPaused()
                && ledger().isWriter()
                && !volumeReplaced
                && (permitsWrites(fence) || watchdogFence.filter(this::permitsWrites).isPresent());
    }

    private boolean permitsWrites(WriteFence candidate) {
        return candidate.lease().isPresent()
                && candidate.ledger().epochSeen().equals(ledger().epochSeen())
                && candidate.denialReason(nanos(), wall(), Duration.ZERO).isEmpty();
    }

    /**
     * Runs the pod, which appends a value if the fence permits it, and each of the agent's loops
     * once.
     */
    public void tick() {
        if (isWritable()) {
            int value = environment.random().nextInt();
            volume.add(value);
            environment.onWrite(self, ledger().epochSeen().value(), value);
        }
        if (paused) {
            return;
        }
        if (apiServerUp
                && storedSpec.isPresent()
                && storedSpec.get().epoch().compareTo(ledger().epochSeen()) >= 0) {
            observedSpec = storedSpec;
            fence = fence.withControlVote(storedSpec.get());
        }
        updateLedger(ledger().supersededBy(fence.witnessedEpoch()));
        if (observedSpec.isPresent()) {
            updateLedger(
                    ledger().applySpec(observedSpec.get())
                            .withStepDownIfUnwritten(observedSpec.get(), self));
            runNextAction(observedSpec.get());
        }
        fence.terms().ifPresent(this::askWitnesses);
        if (apiServerUp
                && observedSpec.isPresent()
                && (environment.isFaultFree() || environment.random().nextBoolean())) {
            fence =
                    fence.withControlRequestIfDue(
                            environment.random().nextLong(1, Long.MAX_VALUE), now());
            status = buildStatus();
        }
        environment.checkGates();
    }

    private void runNextAction(VolumeGroup.Spec spec) {
        Generation floor = spec.promote().orElse(Generation.NONE);
        prepared = spec.rollback().flatMap(wanted -> find(wanted.generation()));
        Optional<Rollback> rollback =
                spec.rollback().filter(wanted -> wanted.stage() == Rollback.Stage.Apply);
        if (rollback.isPresent()
                && spec.epoch().equals(ledger().epochSeen())
                && ledger().role().equals(Optional.of(VolumeGroup.Role.Primary))
                && !ledger().isWriter()) {
            updateLedger(ledger().clearWriter());
            find(rollback.get().generation()).ifPresent(this::restore);
            return;
        }
        switch (ledger().nextAction(spec.promote())) {
            case AgentAction.Wait wait -> {}
            case AgentAction.PromoteInPlace() -> {
                dropDiverged(floor);
                updateLedger(ledger().markAsWriter());
                if (!volumeReplaced) {
                    environment.onPromotion(
                            self, ledger().epochSeen().value(), List.copyOf(volume));
                }
            }
            case AgentAction.PromoteFromSnapshot(Generation from) -> promote(from);
            case AgentAction.ServeAsPrimary() -> {
                if (isWritable()
                        && environment.nowMillis() - lastSnapshotMillis
                                >= environment.snapshotIntervalMillis(spec)) {
                    takeSnapshot(floor);
                }
                send(spec);
            }
            case AgentAction.StepDown() -> {
                if (!ledger().hasSteppedDown() && !volumeReplaced) {
                    updateLedger(ledger().withStepDown(takeSnapshot(floor)));
                }
                send(spec);
            }
            case AgentAction.PreserveDivergence(Epoch writerEpoch) -> {
                updateLedger(ledger().clearWriter());
                dropDiverged(floor);
            }
            case AgentAction.ServeAsSecondary() -> dropDiverged(floor);
        }
    }

    /**
     * Becomes primary by restoring the given snapshot, or a newer one that the previous primary
     * delivered meanwhile.
     */
    private void promote(Generation from) {
        Optional<Snapshot> newest =
                Optional.ofNullable(generations.lastEntry())
                        .map(Map.Entry::getValue)
                        .filter(snapshot ->
                                snapshot.id().epoch().next().equals(ledger().epochSeen()))
                        .filter(snapshot -> snapshot.id().number().compareTo(from) > 0);
        newest.or(() -> find(from)).ifPresent(this::restore);
    }

    private Optional<Snapshot> find(Generation number) {
        return retained().filter(snapshot -> snapshot.id().number().equals(number)).findFirst();
    }

    private Stream<Snapshot> retained() {
        return Stream.concat(
                generations.descendingMap().values().stream(),
                prepared.filter(snapshot -> !generations.containsKey(snapshot.id())).stream());
    }

    private void restore(Snapshot snapshot) {
        if (restoresFail) {
            return;
        }
        volume = new ArrayList<>(snapshot.content());
        volumeReplaced = false;
        dropDiverged(snapshot.id().number());
        updateLedger(ledger().markAsWriter());
        environment.onPromotion(self, ledger().epochSeen().value(), snapshot.content());
    }

    private Optional<Obstacle> obstacle() {
        if (ledger().writer().equals(ledger().epochSeen())) {
            return Optional.of(new Obstacle(Obstacle.Reason.VolumeEmpty, ""))
                    .filter(_ -> volumeReplaced);
        }
        return Optional.of(new Obstacle(Obstacle.Reason.RestoreFailed, ""))
                .filter(_ ->
                        restoresFail
                                && ledger().role().equals(Optional.of(VolumeGroup.Role.Primary)));
    }

    private Generation takeSnapshot(Generation floor) {
        Generation last = generations.isEmpty() ? Generation.NONE : generations.lastKey().number();
        Generation number = (last.compareTo(floor) > 0 ? last : floor).next();
        store(
                new Snapshot(
                        new GenerationId(ledger().epochSeen(), number),
                        environment.nowMillis() + environment.jumpedMillis(),
                        List.copyOf(volume)));
        lastSnapshotMillis = environment.nowMillis();
        environment.onSnapshot(number, volume.size());
        return number;
    }

    private void store(Snapshot snapshot) {
        generations.put(snapshot.id(), snapshot);
        while (generations.size() > 2) {
            generations.pollFirstEntry();
        }
    }

    /**
     * Deletes former primaries' snapshots that are newer than {@code floor}, the one from which the
     * current primary started.
     */
    private void dropDiverged(Generation floor) {
        generations
                .keySet()
                .removeIf(id ->
                        id.epoch().compareTo(ledger().epochSeen()) < 0
                                && id.number().compareTo(floor) > 0);
    }

    private void send(VolumeGroup.Spec spec) {
        if (generations.isEmpty() || !generations.lastKey().epoch().equals(ledger().epochSeen())) {
            return;
        }
        Snapshot snapshot = generations.lastEntry().getValue();
        // A snapshot is sent when it is new, and sometimes again, because it may have been lost.
        if (lastSent.equals(Optional.of(snapshot.id())) && environment.random().nextInt(3) > 0) {
            return;
        }
        lastSent = Optional.of(snapshot.id());
        var hello = new TransferHello(group, ledger().epochSeen(), self, snapshot.id());
        for (VolumeGroup.Target target : spec.sendTo()) {
            environment.send(
                    self,
                    target.member(),
                    peer -> peer.whenRunning(() -> peer.receive(hello, snapshot)));
        }
    }

    private void receive(TransferHello hello, Snapshot snapshot) {
        var admission =
                new TransferAdmission(
                        self,
                        ledger(),
                        observedSpec.flatMap(VolumeGroup.Spec::primary),
                        Optional.ofNullable(generations.lastEntry()).map(Map.Entry::getKey));
        if (admission.rejectionReason(hello).isEmpty()) {
            store(snapshot);
        }
    }

    private void askWitnesses(LeaseTerms terms) {
        if (environment.nowMillis() < nextWitnessRequestMillis) {
            return;
        }
        nextWitnessRequestMillis =
                environment.nowMillis() + WriteFence.requestInterval(terms).toMillis();
        LeaseVotes.Moment asked = now();
        int asker = incarnation;
        for (VolumeGroup.Target witness : terms.witnesses()) {
            Consumer<WitnessVote> count =
                    vote -> {
                        if (incarnation == asker) {
                            fence =
                                    fence.withWitnessVote(
                                            witness.member(), terms.epoch(), asked, vote);
                            environment.checkGates();
                        }
                    };
            environment.send(
                    self,
                    witness.member(),
                    peer -> peer.whenRunning(() -> peer.vote(self, terms.epoch(), count)));
        }
    }

    private void vote(ClusterName primary, Epoch epoch, Consumer<WitnessVote> count) {
        if (apiServerUp) {
            WitnessVote vote = WitnessVote.cast(volumeGroup(), group, primary, epoch);
            environment.send(self, primary, peer -> peer.whenRunning(() -> count.accept(vote)));
        }
    }

    private void whenRunning(Runnable action) {
        if (paused) {
            deferredActions.add(action);
        } else {
            action.run();
        }
    }

    private VolumeGroupStatus buildStatus() {
        Optional<Snapshot> newest =
                generations.isEmpty()
                        ? Optional.empty()
                        : Optional.of(generations.lastEntry().getValue());
        VolumeGroupStatus fencing =
                VolumeGroupStatus.EMPTY
                        .withEpochSeen(ledger().epochSeen())
                        .withWritable(isWritable())
                        .withStepDown(ledger().stepDown())
                        .withReceiverPort(7070)
                        .withWitnessPort(7071)
                        .withHost(
                                VolumeGroupHost.of(
                                        self + "-node-0", "", false, "", ledger().writer()))
                        .withLease(fence.leaseStatus(""))
                        .withObstacle(obstacle())
                        .withTrial(
                                new VolumeGroup.TrialResult(
                                        observedSpec.orElseThrow().trial(), "", false))
                        .withRetained(
                                new RestorePoint.Report(
                                        retained()
                                                .map(snapshot ->
                                                        new RestorePoint(
                                                                snapshot.id().number(),
                                                                START.plusMillis(
                                                                        snapshot.timeMillis())))
                                                .toList(),
                                        prepared.map(snapshot -> snapshot.id().number())
                                                .orElse(Generation.NONE),
                                        List.of()));
        return newest.map(snapshot ->
                        fencing.withGeneration(
                                snapshot.id().epoch(),
                                snapshot.id().number(),
                                Optional.of(START.plusMillis(snapshot.timeMillis())),
                                true))
                .orElse(fencing);
    }

    private LeaseVotes.Moment now() {
        return new LeaseVotes.Moment(nanos(), wall());
    }

    private EpochLedger ledger() {
        return fence.ledger();
    }

    private void updateLedger(EpochLedger next) {
        if (!next.equals(ledger())) {
            fence = fence.withLedger(next);
        }
    }

    private long nanos() {
        return (long) (environment.nowMillis() * 1_000_000 * clockRate);
    }

    private Instant wall() {
        return Instant.EPOCH.plusNanos(nanos());
    }
}
