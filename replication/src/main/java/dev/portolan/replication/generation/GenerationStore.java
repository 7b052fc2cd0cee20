package dev.portolan.replication.generation;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.ReplicationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The on-disk store of one volume group's numbered snapshots (generations) on one member.
 * Generation 41, taken under the fencing token (epoch) 5, has {@code e5-g41/manifest} and {@code
 * e5-g41/content/CLAIM/PATH}.
 *
 * <p>A generation is built in {@code staging-…}, synced, and published by an atomic rename. Removal
 * is also a rename, so a power loss never leaves a partial generation. Generations are immutable.
 * The store retains the newest {@link #RETAINED_GENERATIONS}, and the last corrupt one as {@code
 * damaged-e5-g41} for inspection.
 *
 * <p>Thread-safe. Throws {@link ReplicationException} on I/O errors.
 */
public final class GenerationStore {
    /** The number of generations that pruning retains. */
    public static final int RETAINED_GENERATIONS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(GenerationStore.class);

    private final GroupName group;
    private final GenerationLayout layout;

    /** Guarded by this. */
    private final TreeMap<GenerationId, GenerationManifest> complete;

    /** Guarded by this. */
    private final Map<GenerationId, Integer> pinCounts = new HashMap<>();

    private GenerationStore(
            GroupName group,
            GenerationLayout layout,
            Map<GenerationId, GenerationManifest> complete) {
        this.group = group;
        this.layout = layout;
        this.complete = new TreeMap<>(complete);
    }

    /** Opens the store in {@code root}, and cleans up after a crash. */
    public static GenerationStore open(GroupName group, Path root) {
        var layout = new GenerationLayout(group, root);
        try {
            return new GenerationStore(group, layout, layout.recover());
        } catch (IOException e) {
            throw new ReplicationException("cannot open the generations in " + root, e);
        }
    }

    public GroupName group() {
        return group;
    }

    /** Returns the newest complete generation. */
    public synchronized Optional<GenerationManifest> newest() {
        return complete.isEmpty() ? Optional.empty() : Optional.of(complete.lastEntry().getValue());
    }

    /**
     * Returns the generation with this number; if there are several, the one with the highest
     * epoch.
     */
    public synchronized Optional<GenerationManifest> find(Generation number) {
        return complete.descendingMap().values().stream()
                .filter(manifest -> manifest.id().number().equals(number))
                .findFirst();
    }

    /** Protects the newest generation from pruning while it is read. */
    public synchronized Optional<Pin> pinNewest() {
        return newest().map(manifest -> {
            pinCounts.merge(manifest.id(), 1, Integer::sum);
            return new Pin(manifest);
        });
    }

    /** A handle that protects a generation from pruning until it is closed. */
    public final class Pin implements AutoCloseable {
        private final GenerationManifest manifest;

        private Pin(GenerationManifest manifest) {
            this.manifest = manifest;
        }

        public GenerationManifest manifest() {
            return manifest;
        }

        @Override
        public void close() {
            synchronized (GenerationStore.this) {
                pinCounts.computeIfPresent(
                        manifest.id(), (id, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /** Returns the path of a file in a complete generation. */
    public Path file(GenerationId id, ManifestEntry.RegularFile entry) {
        return GenerationLayout.contentPath(layout.directory(id), entry);
    }

    /**
     * Copies the volumes into a staging directory. Begins the pause once, and ends it before this
     * call returns.
     *
     * @param claimDirectories the volume directories, by claim name
     */
    public StagedGeneration stageSnapshot(
            GenerationId id, Map<String, Path> claimDirectories, WritePause pause) {
        Path staging = createStagingDirectory(id);
        try (WritePause.Paused paused = pause.begin()) {
            List<ManifestEntry> entries =
                    new LiveVolumes(claimDirectories)
                            .copyTo(staging.resolve(GenerationLayout.CONTENT));
            return new StagedGeneration(
                    this,
                    staging,
                    new GenerationManifest(
                            group, id, paused.since(), paused.applicationConsistent(), entries));
        } catch (IOException | IllegalArgumentException e) {
            discard(staging);
            throw new ReplicationException("cannot take snapshot " + id + " of " + group, e);
        }
    }

    /** Creates an empty staging directory for a generation that is being received. */
    public StagedGeneration stageIncoming(GenerationManifest manifest) {
        return new StagedGeneration(this, createStagingDirectory(manifest.id()), manifest);
    }

    void commit(StagedGeneration staged) {
        GenerationManifest manifest = staged.manifest();
        try {
            staged.makeDurable();
            synchronized (this) {
                Optional<GenerationManifest> existing =
                        Optional.ofNullable(complete.get(manifest.id()));
                if (existing.equals(Optional.of(manifest))) {
                    discard(staged.directory());
                    return;
                }
                if (existing.isPresent()) {
                    drop(manifest.id());
                }
                layout.rename(staged.directory(), layout.directory(manifest.id()));
                complete.put(manifest.id(), manifest);
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot commit generation " + manifest.id() + " of " + group, e);
        }
        prune();
    }

    private synchronized void prune() {
        int surplus = complete.size() - RETAINED_GENERATIONS;
        for (GenerationId id : List.copyOf(complete.keySet()).subList(0, Math.max(0, surplus))) {
            if (!pinCounts.containsKey(id)) {
                try {
                    drop(id);
                } catch (IOException e) {
                    // The commit has still succeeded. The next one prunes again.
                    LOG.warn("event=prune-failed group={} id={} reason=\"{}\"", group, id, e);
                }
            }
        }
    }

    private void drop(GenerationId id) throws IOException {
        layout.delete(id);
        complete.remove(id);
    }

    /**
     * Durably deletes the generations of earlier epochs that are numbered above {@code floor}, the
     * generation from which the group's new writer started. They contain writes that the new writer
     * lacks.
     */
    public synchronized void dropDiverged(Epoch epoch, Generation floor) {
        try {
            for (GenerationId id : List.copyOf(complete.keySet())) {
                if (id.epoch().compareTo(epoch) < 0 && id.number().compareTo(floor) > 0) {
                    drop(id);
                    LOG.info("event=generation-dropped group={} id={} floor={}", group, id, floor);
                }
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot drop generations of " + group, e);
        }
    }

    /** Moves a corrupt generation aside for inspection. */
    public synchronized void quarantine(GenerationManifest manifest) {
        try {
            if (complete.containsKey(manifest.id())) {
                layout.quarantine(manifest.id(), "content verification failed");
                complete.remove(manifest.id());
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot quarantine " + manifest.id() + " of " + group, e);
        }
    }

    /** Checks every page of a complete generation against its digest. */
    public void verify(GenerationManifest manifest) {
        try {
            for (ManifestEntry entry : manifest.entries()) {
                if (entry instanceof ManifestEntry.RegularFile regularFile) {
                    PageFiles.verify(file(manifest.id(), regularFile), regularFile);
                }
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "generation " + manifest.id() + " of " + group + " is damaged", e);
        }
    }

    /**
     * Verifies a generation and replaces the volumes' content with it. Safe to repeat after an
     * interruption.
     *
     * @param claimDirectories the volume directories, by claim name
     */
    public void restore(GenerationManifest manifest, Map<String, Path> claimDirectories) {
        verify(manifest);
        try {
            new LiveVolumes(claimDirectories)
                    .restore(manifest.entries(), layout.directory(manifest.id()));
        } catch (IOException e) {
            throw new ReplicationException("cannot restore " + manifest.id() + " of " + group, e);
        }
    }

    /** Returns true if the current content of the volumes equals the manifest. */
    public boolean matchesVolumes(GenerationManifest manifest, Map<String, Path> claimDirectories) {
        try {
            return new LiveVolumes(claimDirectories).scan().equals(manifest.entries());
        } catch (IOException e) {
            throw new ReplicationException("cannot read the volumes of " + group, e);
        }
    }

    /**
     * Copies a deposed writer's volumes, which may hold unreplicated writes, to {@code
     * divergence-eN} for manual recovery, unless that directory exists. The copy is never deleted
     * automatically.
     *
     * @return the divergence directory
     */
    public Path preserveDivergence(Epoch epoch, Instant now, Map<String, Path> claimDirectories) {
        Path target = layout.divergenceDirectory(epoch);
        if (Files.exists(target)) {
            return target;
        }
        try (StagedGeneration staged =
                stageSnapshot(
                        new GenerationId(epoch, Generation.NONE),
                        claimDirectories,
                        WritePause.stoppedAt(now))) {
            staged.makeDurable();
            layout.rename(staged.directory(), target);
            return target;
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot preserve the unreplicated writes of " + group, e);
        }
    }

    private Path createStagingDirectory(GenerationId id) {
        try {
            return layout.createStagingDirectory(id.toString());
        } catch (IOException e) {
            throw new ReplicationException("cannot write generations of " + group, e);
        }
    }

    void discard(Path staging) {
        layout.discard(staging);
    }
}
