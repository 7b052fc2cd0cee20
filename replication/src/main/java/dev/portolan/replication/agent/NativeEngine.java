package dev.portolan.replication.agent;

import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.Rollback;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.generation.DivergenceDirectories;

import java.util.List;
import java.util.Optional;

/**
 * The engine for any storage: it takes snapshots of the mounted claims, sends them to the replicas,
 * and restores one on promotion.
 */
final class NativeEngine implements ReplicationEngine {
    private final DurableLedger ledger;
    private final LocalGenerations generations;
    private final GroupPods pods;
    private final GenerationReplicator replicator;
    private final GroupSnapshotter snapshotter;
    private final StorageSnapshotter storageSnapshotter;
    private final VolumeHandover handover;
    private final VolumeRollback rollback;
    private final DivergenceDirectories divergences;

    NativeEngine(
            GroupEnvironment environment,
            GroupParts parts,
            GroupSnapshotter snapshotter,
            StorageSnapshotter storageSnapshotter) {
        AgentPorts ports = environment.ports();
        ledger = parts.ledger();
        generations = parts.generations();
        pods = parts.pods();
        replicator = parts.replicator();
        this.snapshotter = snapshotter;
        this.storageSnapshotter = storageSnapshotter;
        handover = new VolumeHandover(ports, generations);
        rollback = new VolumeRollback(ports, ledger, generations, pods);
        divergences = new DivergenceDirectories(parts.directory());
    }

    @Override
    public String runNextAction(VolumeGroup volumeGroup) {
        // This comes first, because the action may be failing for lack of disk space.
        divergences.update(volumeGroup.spec().discardDivergences());
        String message = runOnceMounted(volumeGroup);
        rollback.prepare(volumeGroup.spec());
        return message;
    }

    private String runOnceMounted(VolumeGroup volumeGroup) {
        if (rollback.isDue(volumeGroup.spec())) {
            snapshotter.resetInterval();
            return rollback.apply(volumeGroup);
        }
        EpochLedger current = ledger.get();
        Optional<String> unmounted =
                switch (current.nextAction(volumeGroup.spec().promote())) {
                    case AgentAction.PromoteFromSnapshot _ -> {
                        handover.createClaims(volumeGroup);
                        yield pods.awaitForRestore();
                    }
                    case AgentAction.ServeAsPrimary _
                            when volumeGroup.spec().workload().scaledToZero() ->
                            pods.awaitForReading();
                    case AgentAction.StepDown _ when !current.hasSteppedDown() ->
                            pods.awaitForReading();
                    case AgentAction.PreserveDivergence _
                            when !current.handedOverCleanly(
                                    volumeGroup.spec().promote().orElse(Generation.NONE)) ->
                            pods.awaitForReading();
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
                handover.promote(volumeGroup, current, from);
                snapshotter.resetInterval();
                ledger.update(current.markAsWriter());
            }
            case AgentAction.ServeAsPrimary() -> {
                if (snapshotter.isDue(spec) && !storageSnapshotter.accept(volumeGroup)) {
                    snapshotter.takeSnapshot(volumeGroup, current.epochSeen());
                }
                return replicator.send(spec.sendTo(), current.epochSeen());
            }
            case AgentAction.StepDown() -> {
                if (!current.hasSteppedDown()) {
                    ledger.update(
                            current.withStepDown(
                                    snapshotter.takeSnapshot(volumeGroup, current.epochSeen())));
                }
                return replicator.send(spec.sendTo(), current.epochSeen());
            }
            case AgentAction.PreserveDivergence(Epoch writerEpoch) -> {
                handover.preserveDivergence(volumeGroup, current);
                ledger.update(current.clearWriter());
                generations.dropDiverged(spec);
            }
            case AgentAction.ServeAsSecondary() -> generations.dropDiverged(spec);
        }
        return "";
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
