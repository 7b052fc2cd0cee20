package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.mover.GenerationSender;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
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
    private static final Logger LOG = LoggerFactory.getLogger(GenerationReplicator.class);

    /** The pause after a failed transfer, in poll intervals. */
    private static final int RETRY_POLLS = 4;

    private final GenerationStore store;
    private final AgentNetwork network;
    private final VolumeAgentOptions options;
    private final GenerationSender sender;
    private final BiConsumer<ClusterName, GenerationManifest> onStored;

    /** Guarded by this. */
    private final Map<ClusterName, TargetProgress> progressByTarget = new TreeMap<>();

    /** The replication progress of one target. */
    private static final class TargetProgress {
        private boolean inFlight;
        private GenerationId acknowledged =
                new GenerationId(Epoch.NONE, dev.portolan.model.volume.Generation.NONE);
        private String failure = "";
        private long endedAtNanos;
    }

    /**
     * @param onStored is told of each generation that a target has stored
     */
    GenerationReplicator(
            ClusterName self,
            GenerationStore store,
            AgentNetwork network,
            VolumeAgentOptions options,
            BiConsumer<ClusterName, GenerationManifest> onStored) {
        this.onStored = onStored;
        this.store = store;
        this.network = network;
        this.options = options;
        sender = new GenerationSender(self, options.tls());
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
                            target.member(), member -> new TargetProgress());
            if (!progress.failure.isEmpty()) {
                failures.add(target.member() + ": " + progress.failure);
            }
            boolean due =
                    store.newest()
                            .map(GenerationManifest::id)
                            .filter(newest -> newest.epoch().equals(epoch))
                            .filter(newest -> newest.compareTo(progress.acknowledged) > 0)
                            .isPresent();
            boolean backingOff =
                    !progress.failure.isEmpty()
                            && System.nanoTime() - progress.endedAtNanos
                                    < options.pollInterval().multipliedBy(RETRY_POLLS).toNanos();
            if (due && !progress.inFlight && !backingOff) {
                progress.inFlight = true;
                Thread.ofPlatform()
                        .daemon()
                        .name("generation-sender-" + target.member())
                        .start(() -> transfer(target, progress, epoch));
            }
        }
        return String.join("; ", failures);
    }

    private void transfer(VolumeGroup.Target target, TargetProgress progress, Epoch epoch) {
        String failure = "";
        GenerationId sent = null;
        try (GenerationStore.Pin pin = store.pinNewest().orElseThrow();
                Socket socket =
                        network.connect(
                                new InetSocketAddress(target.address(), target.port()),
                                options.transferTimeout())) {
            GenerationSender.TransferStats stats =
                    sender.send(socket, target.member(), store, pin.manifest(), epoch);
            sent = pin.manifest().id();
            onStored.accept(target.member(), pin.manifest());
            LOG.debug(
                    "event=generation-sent group={} id={} to={} pages={} bytes={}",
                    store.group(),
                    sent,
                    target.member(),
                    stats.pages(),
                    stats.bytesOnWire());
        } catch (IOException | ReplicationException e) {
            failure = String.valueOf(e.getMessage());
        } finally {
            synchronized (this) {
                if (!failure.isEmpty() && !failure.equals(progress.failure)) {
                    LOG.info(
                            "event=transfer-failed group={} to={} reason=\"{}\"",
                            store.group(),
                            target.member(),
                            failure);
                }
                progress.endedAtNanos = System.nanoTime();
                progress.inFlight = false;
                progress.failure = failure;
                if (sent != null) {
                    progress.acknowledged = sent;
                }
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
