package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.StagedGeneration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes the periodic snapshots (generations) of a volume group on its primary. Callers hold the
 * lock of the {@link GroupAgent}.
 */
final class GroupSnapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshotter.class);

    private final AgentPorts ports;
    private final GroupWriteGate gate;
    private final GroupPods pods;
    private final LocalGenerations generations;
    private Optional<Instant> lastSnapshotTime = Optional.empty();

    GroupSnapshotter(
            AgentPorts ports, GroupWriteGate gate, GroupPods pods, LocalGenerations generations) {
        this.pods = pods;
        this.ports = ports;
        this.gate = gate;
        this.generations = generations;
    }

    /** Makes the next snapshot due at once. Called after the volumes' content was replaced. */
    void resetInterval() {
        lastSnapshotTime = Optional.empty();
    }

    /**
     * Returns true if the group is writable and the snapshot interval has elapsed, or the clock
     * went backwards.
     */
    boolean isDue(VolumeGroup.Spec spec) {
        Instant now = ports.clock().wall().instant();
        return gate.denialReason().isEmpty()
                && lastSnapshotTime
                        .map(previous ->
                                !previous.plusSeconds(spec.intervalSeconds()).isAfter(now)
                                        || previous.isAfter(now))
                        .orElse(true);
    }

    /** Takes a snapshot and returns its number. Writes are frozen only for the last step. */
    Generation takeSnapshot(VolumeGroup volumeGroup, Epoch epoch) {
        Map<String, Path> directories = ports.directories().forGroup(volumeGroup);
        GenerationId id = nextId(volumeGroup, epoch);
        try (StagedGeneration staged =
                generations.store().stageSnapshot(id, directories, pods::pause)) {
            commit(staged);
        }
        return id.number();
    }

    /** Stores a snapshot, whose time starts the next interval. */
    void commit(StagedGeneration staged) {
        generations.commit(staged);
        GenerationManifest manifest = staged.manifest();
        lastSnapshotTime = Optional.of(manifest.snapshotTime());
        LOG.debug("event=snapshot-taken group={} id={}", manifest.group(), manifest.id());
    }

    /** Returns the id of the next snapshot. Needs no lock. */
    GenerationId nextId(VolumeGroup volumeGroup, Epoch epoch) {
        Generation floor =
                Collections.max(
                        List.of(
                                volumeGroup.spec().promote().orElse(Generation.NONE),
                                volumeGroup.status().host().usedGenerations()));
        return new GenerationId(epoch, nextGeneration(floor));
    }

    /**
     * Returns the next snapshot number. Numbering continues after the newest local snapshot or
     * after {@code floor}, the highest number used elsewhere, whichever is higher.
     */
    private Generation nextGeneration(Generation floor) {
        Generation newest =
                generations
                        .newest()
                        .map(GenerationManifest::id)
                        .map(GenerationId::number)
                        .orElse(floor);
        return (newest.compareTo(floor) > 0 ? newest : floor).next();
    }
}
