package dev.portolan.replication.agent;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DivergenceDirectories;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.RestoreTrial;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The engine for any storage: it takes snapshots of the mounted claims, sends them to the replicas,
 * and restores one on promotion.
 */
final class NativeEngine implements ReplicationEngine {
    /**
     * The time that a new primary's pod gets to be scheduled, pull its gate's image and mount the
     * claims.
     */
    private static final Duration MOUNT_TIMEOUT = Duration.ofMinutes(3);

    private record MountWait(Epoch epoch, long sinceNanos) {}

    private final ClusterName self;
    private final AgentClock clock;
    private final DurableLedger ledger;
    private final GroupVolumes volumes;
    private final LocalGenerations generations;
    private final GroupPods pods;
    private final GenerationReplicator replicator;
    private final GroupSnapshotter snapshotter;
    private final StorageSnapshotter storageSnapshotter;
    private final VolumeHandover handover;
    private final VolumeRollback rollback;
    private final TrialRunner trials;
    private final DivergenceDirectories divergences;
    private final BackgroundTransfer toPrimary;
    private final GroupBackups backups;
    private final ImportedGeneration imported;
    private final FailureStreak failures = new FailureStreak();
    private Optional<MountWait> mountWait = Optional.empty();

    NativeEngine(
            GroupEnvironment environment,
            GroupParts parts,
            GroupSnapshotter snapshotter,
            StorageSnapshotter storageSnapshotter,
            TrialRunner trials) {
        self = environment.self();
        this.trials = trials;
        AgentPorts ports = environment.ports();
        clock = ports.clock();
        ledger = parts.ledger();
        volumes = parts.volumes();
        toPrimary = new BackgroundTransfer(environment);
        generations = parts.generations();
        pods = parts.pods();
        replicator = parts.replicator();
        backups = parts.backups();
        imported = parts.imported();
        this.snapshotter = snapshotter;
        this.storageSnapshotter = storageSnapshotter;
        handover = new VolumeHandover(ports, generations);
        rollback = new VolumeRollback(ports, parts);
        divergences = generations.store().divergences();
    }

    @Override
    public String runNextAction(VolumeGroup volumeGroup) {
        // This comes first, because the action may be failing for lack of disk space.
        divergences.update(volumeGroup.spec().discardDivergences());
        followTrials(volumeGroup.spec());
        if (backups.follow(volumeGroup)) {
            snapshotter.resetInterval();
        }
        Optional<String> downloading =
                backups.fetch(
                        volumeGroup
                                .spec()
                                .rollback()
                                .filter(wanted -> wanted.stage() == Rollback.Stage.Prepare),
                        imported);
        String message = runOnceMounted(volumeGroup);
        rollback.prepare(volumeGroup.spec());
        return downloading.orElse(message);
    }

    private void followTrials(VolumeGroup.Spec spec) {
        EpochLedger current = ledger.get();
        boolean standby =
                current.nextAction(spec.promote()) instanceof AgentAction.ServeAsSecondary
                        && !spec.primary().equals(Optional.of(self));
        trials.follow(spec, standby ? newestAsSubject(spec) : rollback.trialSubject(spec));
        rollback.problem(spec).ifPresent(problem -> trials.refuse(spec, problem));
        if (failures.obstacle(current.epochSeen())
                .filter(found -> found.reason() == Obstacle.Reason.RestoreFailed)
                .isPresent()) {
            trials.distrust();
        }
    }

    private Optional<TrialRunner.Subject> newestAsSubject(VolumeGroup.Spec spec) {
        GenerationStore store = generations.store();
        Supplier<RestoreTrial> sample =
                () -> {
                    try (GenerationStore.Pin pin =
                            store.pinNewest()
                                    .orElseThrow(() ->
                                            new ReplicationException("no generation is left"))) {
                        return store.sampleForTrial(pin.manifest());
                    }
                };
        return store.newest()
                .map(_ ->
                        new TrialRunner.Subject(sample, Maps.toMap(spec.claims(), claim -> claim)));
    }

    private String runOnceMounted(VolumeGroup volumeGroup) {
        if (rollback.isDue(volumeGroup.spec())) {
            snapshotter.resetInterval();
            // The mounts come first, because they decide which node needs the download.
            boolean isFromBackup =
                    volumeGroup
                            .spec()
                            .rollback()
                            .flatMap(Rollback::source)
                            .filter(RestorePoint.Source::isBackup)
                            .isPresent();
            Optional<String> waiting =
                    (isFromBackup ? awaitForPromotion(volumeGroup) : awaitMounts(volumeGroup))
                            .or(() -> backups.fetch(volumeGroup.spec().rollback(), imported));
            if (waiting.isEmpty()) {
                failures.attempt(
                        ledger.get().epochSeen(),
                        Obstacle.Reason.RestoreFailed,
                        () -> rollback.apply(volumeGroup));
            }
            return waiting.orElse("");
        }
        EpochLedger current = ledger.get();
        if (current.writer().equals(current.epochSeen()) && !current.hasSteppedDown()) {
            Optional<Obstacle> replaced = volumes.checkIdentity();
            if (replaced.isPresent()) {
                pods.finishReading();
                // The last snapshot of the lost volume may not have been sent yet.
                replicator.send(volumeGroup.spec().sendTo(), current.epochSeen());
                return replaced.get().message();
            }
        }
        Optional<String> unmounted =
                switch (current.nextAction(volumeGroup.spec().promote())) {
                    case AgentAction.PromoteFromSnapshot _ -> awaitForPromotion(volumeGroup);
                    case AgentAction.ServeAsPrimary _
                            when volumeGroup.spec().workload().scaledToZero() ->
                            pods.awaitForReading();
                    case AgentAction.StepDown _ when !current.hasSteppedDown() ->
                            pods.awaitForReading();
                    case AgentAction.PreserveDivergence _
                            when !current.handedOverCleanly(
                                    volumeGroup.spec().promote().orElse(Generation.NONE)) ->
                            current.claims().isEmpty()
                                    ? Optional.of(
                                            "waiting for the workload, which names the claims to"
                                                    + " preserve")
                                    : pods.awaitForReading(volumes.readableClaims());
                    case AgentAction.Wait _,
                            AgentAction.PromoteInPlace _,
                            AgentAction.ServeAsPrimary _,
                            AgentAction.StepDown _,
                            AgentAction.PreserveDivergence _,
                            AgentAction.ServeAsSecondary _ -> {
                        pods.finishReading();
                        yield Optional.empty();
                    }
                };
        return unmounted.orElseGet(() -> run(volumeGroup));
    }

    /** Returns the reason why a new primary cannot restore yet. A long wait becomes an obstacle. */
    private Optional<String> awaitForPromotion(VolumeGroup volumeGroup) {
        Epoch epoch = ledger.get().epochSeen();
        try {
            handover.createClaims(volumeGroup);
        } catch (ReplicationException e) {
            noteWait(epoch, String.valueOf(e.getMessage()));
            throw e;
        }
        return awaitMounts(volumeGroup);
    }

    private Optional<String> awaitMounts(VolumeGroup volumeGroup) {
        Optional<String> waiting = pods.awaitForRestore();
        if (waiting.isEmpty() || volumeGroup.spec().workload().scaledToZero()) {
            mountWait = Optional.empty();
        } else {
            noteWait(ledger.get().epochSeen(), waiting.get());
        }
        return waiting;
    }

    private void noteWait(Epoch epoch, String reason) {
        long nowNanos = clock.nanos().getAsLong();
        MountWait wait =
                mountWait
                        .filter(earlier -> earlier.epoch().equals(epoch))
                        .orElse(new MountWait(epoch, nowNanos));
        mountWait = Optional.of(wait);
        if (nowNanos - wait.sinceNanos() > MOUNT_TIMEOUT.toNanos()) {
            failures.fail(
                    epoch,
                    new Obstacle(
                            Obstacle.Reason.RestoreFailed,
                            "no progress for "
                                    + MOUNT_TIMEOUT.toMinutes()
                                    + " minutes: "
                                    + reason));
        }
    }

    private String run(VolumeGroup volumeGroup) {
        VolumeGroup.Spec spec = volumeGroup.spec();
        EpochLedger current = ledger.get();
        switch (current.nextAction(spec.promote())) {
            case AgentAction.Wait(String reason) -> {
                return reason;
            }
            case AgentAction.PromoteInPlace() -> {
                generations.dropDiverged(spec);
                ledger.update(current.markAsWriter());
            }
            case AgentAction.PromoteFromSnapshot(Generation from) -> {
                snapshotter.resetInterval();
                failures.attempt(
                        current.epochSeen(),
                        Obstacle.Reason.RestoreFailed,
                        () ->
                                volumes.restoreAndOwn(
                                        volumeGroup,
                                        directories ->
                                                handover.promote(
                                                        volumeGroup, current, from, directories)));
            }
            case AgentAction.ServeAsPrimary() -> {
                if (!snapshotter.isDue(spec)) {
                    failures.clear(); // The storage may have taken the snapshot.
                } else if (!storageSnapshotter.accept(volumeGroup)) {
                    takeSnapshot(volumeGroup, _ -> {});
                }
                return replicator.send(spec.sendTo(), current.epochSeen());
            }
            case AgentAction.StepDown() -> {
                if (!current.hasSteppedDown()) {
                    takeSnapshot(volumeGroup, last -> ledger.update(current.withStepDown(last)));
                }
                return replicator.send(spec.sendTo(), current.epochSeen());
            }
            case AgentAction.PreserveDivergence(Epoch writerEpoch) -> {
                handover.preserveDivergence(volumeGroup, current, volumes::readableDirectories);
                ledger.update(current.clearWriter());
                generations.dropDiverged(spec);
            }
            case AgentAction.ServeAsSecondary() -> {
                generations.dropDiverged(spec);
                sendForRestore(spec);
            }
        }
        return "";
    }

    private void sendForRestore(VolumeGroup.Spec spec) {
        spec.rollback()
                .filter(wanted -> wanted.stage() == Rollback.Stage.Send && !spec.sendTo().isEmpty())
                .ifPresent(wanted ->
                        toPrimary.tryStart(
                                spec.group(),
                                () ->
                                        toPrimary.sendForRestore(
                                                generations.store(),
                                                wanted.generation(),
                                                spec.sendTo().getFirst())));
    }

    /**
     * Takes a snapshot. Claims that are not mounted, as while the pod restarts, count as no
     * failure.
     */
    private void takeSnapshot(VolumeGroup volumeGroup, Consumer<Generation> done) {
        Epoch epoch = ledger.get().epochSeen();
        volumes.requireMounted(volumeGroup);
        failures.attempt(
                epoch,
                Obstacle.Reason.SnapshotFailed,
                () -> done.accept(snapshotter.takeSnapshot(volumeGroup, epoch)));
    }

    @Override
    public Optional<Obstacle> obstacle(Epoch epoch) {
        return volumes.obstacle()
                .or(() -> failures.obstacle(epoch))
                .or(this::fullReadMismatch)
                .or(trials::obstacle);
    }

    /** Until the next snapshot has read everything, other files may be stored wrongly too. */
    private Optional<Obstacle> fullReadMismatch() {
        return generations
                .store()
                .fullReadMismatch()
                .filter(_ -> ledger.get().isWriter())
                .map(message -> new Obstacle(Obstacle.Reason.SnapshotFailed, message));
    }

    @Override
    public VolumeGroup.TrialResult trialResult(String token) {
        return trials.result();
    }

    @Override
    public boolean hasUsableCopy() {
        return generations.isVerified();
    }

    @Override
    public List<Divergence> divergences() {
        return divergences.retained();
    }

    @Override
    public RestorePoint.Report retained(Optional<Rollback> requested) {
        return rollback.report(requested);
    }
}
