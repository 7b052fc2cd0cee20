package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.mover.GenerationSender;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * Sends the newest snapshot (generation) of a volume group from the primary, the member cluster
 * that writes it, to the members that hold copies (targets). Each target has at most one transfer
 * in flight, on its own thread, so a slow target delays neither snapshots nor other targets.
 * Thread-safe.
 */
final class GenerationReplicator {
    private final GroupEnvironment environment;

    private final GenerationStore store;

    private final GenerationSender sender;
    private final BiConsumer<ClusterName, GenerationManifest> onStored;

    /** Guarded by this. */
    private final Map<ClusterName, TargetProgress> progressByTarget = new TreeMap<>();

    /** The replication progress of one target. */
    private static final class TargetProgress {
        private final BackgroundTransfer transfer;
        private GenerationId acknowledged = new GenerationId(Epoch.NONE, Generation.NONE);

        TargetProgress(BackgroundTransfer transfer) {
            this.transfer = transfer;
        }
    }

    /**
     * @param onStored is told of each generation that a target has stored
     */
    GenerationReplicator(
            GroupEnvironment environment,
            GenerationStore store,
            BiConsumer<ClusterName, GenerationManifest> onStored) {
        this.environment = environment;
        this.onStored = onStored;
        this.store = store;
        sender = new GenerationSender(environment.self(), environment.options().tls());
    }

    /** Limits the transfer to each target. Zero removes the limit. */
    void limitBandwidth(long bytesPerSecond) {
        sender.limitBandwidth(bytesPerSecond);
    }

    /**
     * Starts a transfer to every idle target that lacks the newest generation of {@code epoch}, the
     * primary's current fencing token. Generations of earlier epochs are not sent.
     *
     * @return the errors of the most recent transfers, or an empty string
     */
    synchronized String send(List<VolumeGroup.Target> targets, Epoch epoch) {
        progressByTarget
                .keySet()
                .retainAll(targets.stream().map(VolumeGroup.Target::member).toList());
        List<String> failures = new ArrayList<>();
        for (VolumeGroup.Target target : targets) {
            TargetProgress progress =
                    progressByTarget.computeIfAbsent(
                            target.member(),
                            _ ->
                                    new TargetProgress(
                                            BackgroundTransfer.urgent(environment, sender)));
            String failure = progress.transfer.failure();
            if (!failure.isEmpty()) {
                failures.add(failure);
            }
            boolean due =
                    store.newest()
                            .map(GenerationManifest::id)
                            .filter(newest -> newest.epoch().equals(epoch))
                            .filter(newest -> newest.compareTo(progress.acknowledged) > 0)
                            .isPresent();
            if (due) {
                progress.transfer.tryStart(
                        store.group().toString(), () -> transfer(target, progress, epoch));
            }
        }
        return String.join("; ", failures);
    }

    private void transfer(VolumeGroup.Target target, TargetProgress progress, Epoch epoch) {
        try (GenerationStore.Pin pin = store.pinNewest().orElseThrow()) {
            progress.transfer.send(store, pin.manifest(), target, epoch);
            onStored.accept(target.member(), pin.manifest());
            synchronized (this) {
                progress.acknowledged = pin.manifest().id();
            }
        }
    }

    /** Returns the newest generation that each target has acknowledged. */
    synchronized List<VolumeGroup.TargetProgress> acknowledged() {
        return progressByTarget.entrySet().stream()
                .map(progress ->
                        new VolumeGroup.TargetProgress(
                                progress.getKey(), progress.getValue().acknowledged.number()))
                .toList();
    }
}
