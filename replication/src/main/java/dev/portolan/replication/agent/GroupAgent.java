package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.MoverSettings;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.SnapshotConsistency;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.mover.ReceiverPolicy;
import dev.portolan.replication.mover.TransferHello;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Reconciles one VolumeGroup object inside a member cluster. As primary, the member writes the
 * group's volumes and sends numbered snapshots (generations); as secondary, it receives them. The
 * ledger persists that role and the highest fencing token (epoch) seen.
 *
 * <p>One lock serializes changes to the ledger and the stored generations. Application writes and
 * lease renewals do not wait for that lock.
 */
final class GroupAgent {
    private static final Logger LOG = LoggerFactory.getLogger(GroupAgent.class);

    /** The time after a generation of the previous host for which retention waits for the next. */
    private static final Duration HISTORY_PAUSE = Duration.ofMinutes(1);

    private final ClusterName self;
    private final AgentClock clock;
    private final Path directory;
    private final ImportedGeneration imported;
    private final GroupName group;
    private final GroupWriteGate gate;
    private final DurableLedger ledger;
    private final LocalGenerations generations;
    private final GroupVolumes volumes;
    private final GroupPods pods;
    private final ReplicationEngine nativeEngine;
    private final ReplicationEngine externalEngine;
    private final StorageSnapshotter storageSnapshotter;
    private final TrialRunner trials;
    private final GenerationReplicator replicator;
    private final GroupBackups backups;
    private final VolumeLeaseRenewer leaseRenewer;
    private final ReentrantLock lock = new ReentrantLock();

    private volatile Optional<VolumeGroup> desired = Optional.empty();
    private volatile Epoch lastRejectedEpoch = Epoch.NONE;
    private volatile String message = "";
    private volatile long pruneAfterNanos;

    /** Guarded by the lock. */
    private List<?> remembered = List.of();

    /** Written under the lock. */
    private volatile boolean closed;

    GroupAgent(
            GroupEnvironment environment,
            EpochLedger initialLedger,
            Path directory,
            GenerationStore store) {
        self = environment.self();
        AgentPorts ports = environment.ports();
        VolumeAgentOptions options = environment.options();
        group = GroupName.parse(initialLedger.group());
        clock = ports.clock();
        pruneAfterNanos = clock.nanos().getAsLong();
        this.directory = directory;
        imported = new ImportedGeneration(directory, environment.budget());
        generations = new LocalGenerations(store);
        gate = new GroupWriteGate(WriteFence.closed(initialLedger), ports.clock(), options);
        ledger = new DurableLedger(environment, group, new LedgerFile(directory), gate);
        volumes = new GroupVolumes(ports, ledger);
        pods = new GroupPods(ports, gate, volumes);
        var snapshotter = new GroupSnapshotter(ports, gate, volumes, pods, generations);
        storageSnapshotter =
                new StorageSnapshotter(
                        environment, pods, snapshotter, store, lock, this::isServingIn);
        replicator = new GenerationReplicator(environment, store, gate::recordReplicated);
        backups = new GroupBackups(environment, directory, store, this::holdsLeaseIn);
        var parts =
                new GroupParts(
                        directory,
                        gate,
                        ledger,
                        volumes,
                        pods,
                        generations,
                        imported,
                        replicator,
                        backups);
        trials = new TrialRunner(environment, group, directory);
        nativeEngine =
                new NativeEngine(environment, parts, snapshotter, storageSnapshotter, trials);
        externalEngine = new ExternalStorageEngine(environment, parts);
        leaseRenewer = new VolumeLeaseRenewer(environment, group, gate);
    }

    GroupName group() {
        return group;
    }

    EpochLedger ledger() {
        return ledger.get();
    }

    GroupVolumes volumes() {
        return volumes;
    }

    GroupPods pods() {
        return pods;
    }

    StorageSnapshotter storageSnapshotter() {
        return storageSnapshotter;
    }

    TrialRunner trials() {
        return trials;
    }

    Optional<VolumeGroup> desired() {
        return desired;
    }

    VolumeLeaseRenewer leaseRenewer() {
        return leaseRenewer;
    }

    /**
     * Records the latest VolumeGroup for the next {@link #reconcile}. Ignores a spec with a stale
     * epoch.
     */
    void setDesired(VolumeGroup newest) {
        Epoch epochSeen = ledger.get().epochSeen();
        if (newest.spec().epoch().compareTo(epochSeen) >= 0) {
            generations
                    .store()
                    .spare(
                            newest.spec()
                                    .rollback()
                                    .filter(rollback -> rollback.source().isEmpty())
                                    .map(Rollback::generation)
                                    .orElse(Generation.NONE));
            generations.store().retain(newest.spec().mover().retention());
            generations.store().suspendPruning(clock.nanos().getAsLong() - pruneAfterNanos < 0);
            generations.store().skipOwners(newest.spec().mover().skipOwners());
            replicator.limitBandwidth(newest.spec().mover().bytesPerSecond());
            desired = Optional.of(newest);
            leaseRenewer.observe(newest.spec());
        } else if (!lastRejectedEpoch.equals(newest.spec().epoch())) {
            lastRejectedEpoch = newest.spec().epoch();
            LOG.warn(
                    "event=stale-spec-rejected member={} group={} epoch={} seen={}",
                    self,
                    group,
                    lastRejectedEpoch,
                    epochSeen);
        }
    }

    /**
     * Applies the latest spec to the ledger and runs the next action. Failures appear in the status
     * message.
     */
    void reconcile() {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            ledger.update(ledger.get().supersededBy(gate.fence().witnessedEpoch()));
            generations.verifyOnce();
            Optional<VolumeGroup> volumeGroup = desired;
            if (volumeGroup.isPresent()) {
                message =
                        pods.drainFor(volumeGroup.get().spec())
                                .orElseGet(() -> apply(volumeGroup.get()));
            }
        } catch (ReplicationException e) {
            if (!message.equals(e.getMessage())) {
                LOG.warn(
                        "event=reconcile-failed member={} group={} reason=\"{}\"",
                        self,
                        group,
                        e.getMessage());
            }
            message = String.valueOf(e.getMessage());
        } catch (RuntimeException e) {
            message = "internal error in the volume agent: " + e;
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /** Applies the spec, runs the next action, and returns the status message. */
    private String apply(VolumeGroup volumeGroup) {
        ledger.update(
                ledger.get()
                        .applySpec(volumeGroup.spec())
                        .withStepDownIfUnwritten(volumeGroup.spec(), self));
        pods.followHooks(volumeGroup.spec());
        rememberForRetention(volumeGroup.spec());
        return engineOf(volumeGroup).runNextAction(volumeGroup);
    }

    private void rememberForRetention(VolumeGroup.Spec spec) {
        MoverSettings mover = spec.mover();
        // The generations of mirrored storage only describe its volumes, so nobody could restore
        // them.
        String gracePeriod =
                mover.externalStorage().isPresent() ? "0s" : mover.retention().gracePeriod();
        var grant = RetainedCopy.SignedGrant.of(spec);
        if (!List.of(gracePeriod, grant).equals(remembered)) {
            RetainedStores.remember(directory, gracePeriod, grant);
            remembered = List.of(gracePeriod, grant);
        }
    }

    boolean usesExternalStorage() {
        return desired().map(this::engineOf).filter(externalEngine::equals).isPresent();
    }

    private ReplicationEngine engineOf(VolumeGroup volumeGroup) {
        return volumeGroup.spec().mover().externalStorage().isPresent()
                ? externalEngine
                : nativeEngine;
    }

    /** Returns true if this node may write in an epoch, and no newer spec ends that. */
    private boolean isServingIn(Epoch epoch) {
        return !closed
                && ledger.get().epochSeen().equals(epoch)
                && gate.denialReason().isEmpty()
                && desired.map(VolumeGroup::spec)
                        .filter(spec ->
                                spec.epoch().equals(epoch)
                                        && spec.role() == VolumeGroup.Role.Primary)
                        .isPresent();
    }

    /** Accepts or rejects a transfer that a peer offers. */
    ReceiverPolicy.Decision admit(TransferHello hello) {
        return rejectionReason(hello)
                .<ReceiverPolicy.Decision>map(ReceiverPolicy.Refused::new)
                .orElseGet(() ->
                        new ReceiverPolicy.Admitted(
                                generations.store(), staged -> commit(hello, staged)));
    }

    /** Accepts the generation of a Restore that this group is preparing, or returns empty. */
    Optional<ReceiverPolicy.Decision> admitForRestore(TransferHello hello) {
        return imported.admit(
                hello,
                desired.filter(_ -> !closed).flatMap(volumeGroup -> volumeGroup.spec().rollback()));
    }

    private Optional<String> rejectionReason(TransferHello hello) {
        if (!hello.sender().equals(self)) {
            return admission().rejectionReason(hello);
        }
        Optional<String> rejection =
                admission()
                        .historyRejectionReason(
                                hello,
                                generations.store().all().stream()
                                        .map(GenerationManifest::id)
                                        .toList());
        if (rejection.isEmpty()) {
            // Retention can judge a generation only among its neighbours.
            pruneAfterNanos = clock.nanos().getAsLong() + HISTORY_PAUSE.toNanos();
            generations.store().suspendPruning(true);
        }
        return rejection;
    }

    private TransferAdmission admission() {
        return new TransferAdmission(
                self,
                ledger.get(),
                desired.flatMap(volumeGroup -> volumeGroup.spec().primary()),
                generations.newest().map(GenerationManifest::id));
    }

    /**
     * Stores a received generation, or returns the reason to reject it. Admission is checked again,
     * because the epoch may have changed during the transfer.
     */
    private Optional<String> commit(TransferHello hello, StagedGeneration staged) {
        lock.lock();
        try {
            Optional<String> rejection =
                    closed
                            ? Optional.of("this node no longer hosts " + group)
                            : rejectionReason(hello);
            if (rejection.isEmpty()) {
                generations.commit(staged);
            }
            return rejection;
        } finally {
            lock.unlock();
        }
    }

    private boolean holdsLeaseIn(Epoch epoch) {
        EpochLedger current = ledger.get();
        return current.isWriter()
                && current.epochSeen().equals(epoch)
                && gate.remainingLease().isPositive();
    }

    /** Returns true if this member is the writer, and has no valid lease. */
    boolean lacksLease() {
        return ledger.get().isWriter() && !gate.remainingLease().isPositive();
    }

    /**
     * Waits for the action in progress. The ledger and the generations do not change afterwards.
     */
    void close() {
        lock.lock();
        try {
            closed = true;
            backups.close();
            imported.close();
        } finally {
            lock.unlock();
        }
    }

    VolumeGroupStatus status(int receiverPort) {
        EpochLedger current = ledger.get();
        Optional<GenerationManifest> newest = generations.newest();
        Optional<String> denial = current.isWriter() ? gate.denialReason() : Optional.empty();
        ReplicationEngine engine = desired.map(this::engineOf).orElse(nativeEngine);
        // The result is read first, so that no answer is published without its obstacle.
        VolumeGroup.TrialResult trial =
                engine.trialResult(
                        desired.map(volumeGroup -> volumeGroup.spec().trial()).orElse(""));
        Optional<Obstacle> obstacle = engine.obstacle(current.epochSeen());
        boolean writable =
                current.isWriter()
                        && denial.isEmpty()
                        && obstacle.filter(Obstacle::meansVolumeLost).isEmpty();
        return new VolumeGroupStatus(
                current.epochSeen(),
                writable,
                newest.map(manifest -> manifest.id().number()).orElse(Generation.NONE),
                newest.map(GenerationManifest::snapshotTime),
                newest.isPresent() && engine.hasUsableCopy(),
                newest.filter(GenerationManifest::applicationConsistent).isPresent()
                        ? SnapshotConsistency.Application
                        : SnapshotConsistency.Crash,
                volumes.claimBytes(),
                replicator.acknowledged(),
                receiverPort,
                message.isEmpty() ? denial.orElse("") : message,
                newest.map(manifest -> manifest.id().epoch()).orElse(Epoch.NONE),
                current.stepDown(),
                0,
                leaseRenewer.report(),
                pods.report(current, current.isWriter() && denial.isEmpty())
                        .withSnapshots(
                                desired.filter(_ -> current.isWriter())
                                        .flatMap(storageSnapshotter::report)),
                engine.divergences(),
                engine.retained(desired.flatMap(volumeGroup -> volumeGroup.spec().rollback())),
                obstacle,
                trial,
                backups.report(),
                pods.hookProblem());
    }
}
