package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.lease.VolumeLease;
import dev.portolan.replication.view.ApplicationView.ObservedLease;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * A volume agent for the fencing simulation: the real {@link EpochLedger} and {@link WriteFence}
 * over a volume that is a list of integers. Persistent state survives {@link #restart}. A paused
 * agent does nothing, and handles pending responses when it resumes.
 *
 * <p>As primary, the agent writes under a lease and sends numbered snapshots (generations) to its
 * peers. Each grant of that role has a higher epoch, the fencing token.
 */
public final class SimulatedAgent {
    private static final Duration LEASE_DURATION = Duration.ofSeconds(2);
    private static final long SNAPSHOT_INTERVAL_MILLIS = 700;

    /** The simulated clock, network and control cluster, and the callbacks that record history. */
    public interface Environment {
        long nowMillis();

        /** Returns true once fault injection has ended. */
        boolean isFaultFree();

        Random random();

        void schedule(long delayMillis, Runnable action);

        boolean reachesControl(ClusterName member);

        Optional<ObservedLease> lease();

        boolean renew(VolumeLease renewed, Revision expected);

        Optional<SimulatedAgent> peer(ClusterName from, ClusterName to);

        void onWrite(ClusterName member, long epoch, int value);

        void onPromotion(ClusterName member, long epoch, List<Integer> content);
    }

    private record Snapshot(GenerationId id, long timeMillis, List<Integer> content) {}

    private final ClusterName self;
    private final Environment environment;
    private final double clockRate;
    private final TreeMap<GenerationId, Snapshot> generations = new TreeMap<>();
    private final List<Runnable> deferredActions = new ArrayList<>();
    private List<Integer> volume = new ArrayList<>();
    private WriteFence fence;
    private Optional<VolumeGroup.Spec> observedSpec = Optional.empty();
    private Optional<VolumeGroup.Spec> storedSpec = Optional.empty();
    private VolumeGroup.Status status = VolumeGroup.Status.EMPTY;
    private boolean paused;
    private boolean renewing;
    private long renewalStartMillis;
    private long lastSnapshotMillis = -SNAPSHOT_INTERVAL_MILLIS;

    public SimulatedAgent(ClusterName self, Environment environment, double clockRate) {
        this.self = self;
        this.environment = environment;
        this.clockRate = clockRate;
        fence = WriteFence.closed(EpochLedger.initial("shop/orders/data", new Namespace("shop")));
    }

    /** Stores a spec in the member's API. The agent reads it at its next tick. */
    public void applySpec(VolumeGroup.Spec spec) {
        storedSpec = Optional.of(spec);
    }

    public Optional<VolumeGroup> volumeGroup() {
        return storedSpec.map(
                spec -> new VolumeGroup(new Namespace("shop"), "orders-data", spec, status));
    }

    public void pause() {
        paused = true;
    }

    public void resume() {
        paused = false;
        List.copyOf(deferredActions).forEach(action -> environment.schedule(0, action));
        deferredActions.clear();
    }

    public boolean isPaused() {
        return paused;
    }

    /** Simulates a power cycle, which loses the lease and other in-memory state. */
    public void restart() {
        fence = WriteFence.closed(fence.ledger());
        observedSpec = Optional.empty();
        renewing = false;
    }

    public boolean isWritable() {
        return !paused && fence.denialReason(nanos(), wall(), Duration.ZERO).isEmpty();
    }

    /** Simulates the pod: appends a value if the fence permits it. */
    public void write() {
        if (isWritable()) {
            int value = environment.random().nextInt();
            volume.add(value);
            environment.onWrite(self, ledger().epochSeen().value(), value);
        }
    }

    public void tick() {
        if (paused) {
            return;
        }
        storedSpec
                .filter(spec -> spec.epoch().compareTo(ledger().epochSeen()) >= 0)
                .ifPresent(spec -> observedSpec = Optional.of(spec));
        observedSpec.ifPresent(spec -> {
            updateLedger(ledger().applySpec(spec));
            runNextAction(spec);
        });
        renew();
        if (environment.random().nextInt(3) == 0) {
            status = buildStatus();
        }
    }

    private void runNextAction(VolumeGroup.Spec spec) {
        Generation floor = spec.promote().orElse(Generation.NONE);
        switch (ledger().nextAction(spec.promote())) {
            case AgentAction.Wait wait -> {}
            case AgentAction.PromoteInPlace() -> {
                dropDiverged(floor);
                updateLedger(ledger().markAsWriter());
                environment.onPromotion(self, ledger().epochSeen().value(), List.copyOf(volume));
            }
            case AgentAction.PromoteFromSnapshot(Generation from) -> promote(from);
            case AgentAction.ServeAsPrimary() -> {
                if (isWritable()
                        && environment.nowMillis() - lastSnapshotMillis
                                >= SNAPSHOT_INTERVAL_MILLIS) {
                    takeSnapshot(floor);
                }
                send(spec);
            }
            case AgentAction.StepDown() -> {
                if (!ledger().hasSteppedDown()) {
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
                        .map(java.util.Map.Entry::getValue)
                        .filter(snapshot ->
                                snapshot.id().epoch().next().equals(ledger().epochSeen()))
                        .filter(snapshot -> snapshot.id().number().compareTo(from) > 0);
        newest.or(() ->
                        generations.descendingMap().values().stream()
                                .filter(snapshot -> snapshot.id().number().equals(from))
                                .findFirst())
                .ifPresent(snapshot -> {
                    volume = new ArrayList<>(snapshot.content());
                    dropDiverged(snapshot.id().number());
                    updateLedger(ledger().markAsWriter());
                    environment.onPromotion(self, ledger().epochSeen().value(), snapshot.content());
                });
    }

    private Generation takeSnapshot(Generation floor) {
        Generation last = generations.isEmpty() ? Generation.NONE : generations.lastKey().number();
        Generation number = (last.compareTo(floor) > 0 ? last : floor).next();
        store(
                new Snapshot(
                        new GenerationId(ledger().epochSeen(), number),
                        environment.nowMillis(),
                        List.copyOf(volume)));
        lastSnapshotMillis = environment.nowMillis();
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
        Epoch epoch = ledger().epochSeen();
        for (VolumeGroup.Target target : spec.sendTo()) {
            environment.schedule(
                    30 + environment.random().nextInt(1_000),
                    () ->
                            environment
                                    .peer(self, target.member())
                                    .ifPresent(peer -> peer.receive(self, epoch, snapshot)));
        }
    }

    private void receive(ClusterName sender, Epoch epoch, Snapshot snapshot) {
        whenRunning(() -> {
            boolean admitted =
                    epoch.equals(ledger().epochSeen())
                            && ledger().role().equals(Optional.of(Role.Secondary))
                            && ledger().writer().equals(Epoch.NONE)
                            && observedSpec
                                    .flatMap(VolumeGroup.Spec::primary)
                                    .equals(Optional.of(sender))
                            && (generations.isEmpty()
                                    || generations.lastKey().compareTo(snapshot.id()) <= 0);
            if (admitted) {
                store(snapshot);
            }
        });
    }

    /** Reads the lease, records the time, and renews. Every message is delayed and may be lost. */
    private void renew() {
        boolean timedOut = environment.nowMillis() - renewalStartMillis > 1_500;
        if (!ledger().role().equals(Optional.of(Role.Primary)) || (renewing && !timedOut)) {
            return;
        }
        renewing = true;
        renewalStartMillis = environment.nowMillis();
        if (environment.reachesControl(self)) {
            environment.schedule(
                    randomLatencyMillis(),
                    () -> {
                        Optional<ObservedLease> observed = environment.lease();
                        environment.schedule(
                                randomLatencyMillis(), () -> whenRunning(() -> renew(observed)));
                    });
        }
    }

    private void renew(Optional<ObservedLease> observed) {
        Epoch epoch = ledger().epochSeen();
        if (observed.isEmpty()) {
            renewing = false;
            return;
        }
        VolumeLease lease = observed.get().lease();
        if (lease.epoch().compareTo(epoch) > 0) {
            updateLedger(ledger().supersededBy(lease.epoch()));
        }
        if (!lease.epoch().equals(epoch) || !lease.holder().equals(self)) {
            renewing = false;
            return;
        }
        long nanos = nanos();
        Instant wall = wall();
        environment.schedule(
                randomLatencyMillis(),
                () -> {
                    if (!environment.reachesControl(self)) {
                        return;
                    }
                    boolean renewed =
                            environment.renew(
                                    new VolumeLease(lease.group(), epoch, self, LEASE_DURATION),
                                    observed.get().revision());
                    if (environment.reachesControl(self)) {
                        environment.schedule(
                                randomLatencyMillis(),
                                () ->
                                        whenRunning(() -> {
                                            renewing = false;
                                            if (renewed) {
                                                fence =
                                                        fence.withRenewal(
                                                                new WriteFence.Lease(
                                                                        epoch,
                                                                        nanos,
                                                                        wall,
                                                                        LEASE_DURATION));
                                            }
                                        }));
                    }
                });
    }

    private long randomLatencyMillis() {
        return 10L
                + environment
                        .random()
                        .nextInt(
                                environment.isFaultFree() || environment.random().nextInt(10) > 0
                                        ? 120
                                        : 1_500);
    }

    private void whenRunning(Runnable action) {
        if (paused) {
            deferredActions.add(action);
        } else {
            action.run();
        }
    }

    private VolumeGroup.Status buildStatus() {
        Optional<Snapshot> newest =
                generations.isEmpty()
                        ? Optional.empty()
                        : Optional.of(generations.lastEntry().getValue());
        return new VolumeGroup.Status(
                ledger().epochSeen(),
                ledger().isWriter() && isWritable(),
                newest.map(snapshot -> snapshot.id().number()).orElse(Generation.NONE),
                newest.map(snapshot ->
                        Instant.parse("2026-01-01T00:00:00Z").plusMillis(snapshot.timeMillis())),
                newest.isPresent(),
                List.of(),
                7070,
                "",
                newest.map(snapshot -> snapshot.id().epoch()).orElse(Epoch.NONE),
                ledger().stepDown(),
                0,
                VolumeGroup.LeaseStatus.NONE,
                VolumeGroup.Host.NONE);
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
