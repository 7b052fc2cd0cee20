package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroupStatus;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.StagedGeneration;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Takes the periodic snapshots (generations) of a volume group on its primary. Callers hold the
 * lock of the {@link GroupAgent}.
 */
final class GroupSnapshotter {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSnapshotter.class);

    private final AgentPorts ports;
    private final GroupWriteGate gate;
    private final GroupVolumes volumes;
    private final GroupPods pods;
    private final LocalGenerations generations;
    private Optional<Instant> lastSnapshotTime = Optional.empty();

    GroupSnapshotter(
            AgentPorts ports,
            GroupWriteGate gate,
            GroupVolumes volumes,
            GroupPods pods,
            LocalGenerations generations) {
        this.volumes = volumes;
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
        GroupVolumes.Mounted mounted = volumes.requireOwn(volumeGroup);
        GenerationId id = nextId(volumeGroup, epoch);
        try (StagedGeneration staged =
                generations.store().stageSnapshot(id, mounted.directories(), pods::pause)) {
            volumes.requireUnchanged(volumeGroup, mounted);
            commit(staged);
        }
        return id.number();
    }

    /**
     * Returns the directories of the volumes, after the checks that precede every snapshot. Needs
     * no lock.
     */
    Collection<Path> checkedDirectories(VolumeGroup volumeGroup) {
        return volumes.requireOwn(volumeGroup).directories().values();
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
                                volumeGroup.status().host().usedGenerations(),
                                highestReported(volumeGroup)));
        return new GenerationId(epoch, nextGeneration(floor));
    }

    /**
     * Returns the last number that this member reported in this epoch. If the disk has lost that
     * generation, the status shows it as used only a moment later.
     */
    private static Generation highestReported(VolumeGroup volumeGroup) {
        VolumeGroupStatus status = volumeGroup.status();
        return status.generationEpoch().equals(volumeGroup.spec().epoch())
                ? status.generation()
                : Generation.NONE;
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
