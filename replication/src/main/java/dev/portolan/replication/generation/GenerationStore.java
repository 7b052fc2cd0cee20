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
 * The on-disk store of one volume group's snapshot generations on one member. Each has {@code e5-g41/manifest} and {@code e5-g41/content/CLAIM/PATH}.
 * 
 * <p>A generation is built in {@code staging-…}, synced, and published by an atomic rename. Removal is also a rename, so a power loss never leaves a partial generation. Generations are immutable. The store retains the newest {@link #KEPT}, and the last corrupt one as {@code damaged-e5-g41} for inspection.
 * 
 * <p>Thread-safe. Throws {@link ReplicationException} on I/O errors.
 */
public final class GenerationStore {
    /**
 * The number of generations that pruning retains.
 */
    public static final int KEPT = 2;

    private static final Logger LOG = LoggerFactory.getLogger(GenerationStore.class);

    private final GroupName group;
    private final GenerationFolders folders;

    /** Guarded by this. */
    private final TreeMap<GenerationId, Manifest> complete;

    /** Guarded by this. */
    private final Map<GenerationId, Integer> pins = new HashMap<>();

    private GenerationStore(
            GroupName group, GenerationFolders folders, Map<GenerationId, Manifest> complete) {
        this.group = group;
        this.folders = folders;
        this.complete = new TreeMap<>(complete);
    }

    /**
 * Opens the store in {@code root}, and cleans up after a crash.
 */
    public static GenerationStore open(GroupName group, Path root) {
        var folders = new GenerationFolders(group, root);
        try {
            return new GenerationStore(group, folders, folders.open());
        } catch (IOException e) {
            throw new ReplicationException("cannot open the generations in " + root, e);
        }
    }

    public GroupName group() {
        return group;
    }

    /**
 * Returns the newest complete generation.
 */
    public synchronized Optional<Manifest> newest() {
        return complete.isEmpty() ? Optional.empty() : Optional.of(complete.lastEntry().getValue());
    }

    /**
 * Returns the generation with this number; if there are several, the one with the highest epoch.
 */
    public synchronized Optional<Manifest> find(Generation number) {
        return complete.descendingMap().values().stream()
                .filter(manifest -> manifest.id().number().equals(number))
                .findFirst();
    }

    /**
 * Protects the newest generation from pruning while it is read.
 */
    public synchronized Optional<Pin> pinNewest() {
        return newest().map(manifest -> {
            pins.merge(manifest.id(), 1, Integer::sum);
            return new Pin(manifest);
        });
    }

    /**
 * A handle that protects a generation from pruning until it is closed.
 */
    public final class Pin implements AutoCloseable {
        private final Manifest manifest;

        private Pin(Manifest manifest) {
            this.manifest = manifest;
        }

        public Manifest manifest() {
            return manifest;
        }

        @Override
        public void close() {
            synchronized (GenerationStore.this) {
                pins.computeIfPresent(manifest.id(), (id, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /**
 * Returns the path of a file in a complete generation.
 */
    public Path file(GenerationId id, Entry.Content entry) {
        return GenerationFolders.place(folders.folder(id), entry);
    }

    /**
 * Copies the volumes into a staging directory. The caller freezes writes during this call, and can resume them before {@link StagedGeneration#commit}.
 * @param claims the volume directories, by claim name
 */
    public StagedGeneration stage(GenerationId id, Instant cutTime, Map<String, Path> claims) {
        Path staging = newStaging(id);
        try {
            List<Entry> entries =
                    new VolumeFolders(claims).copyTo(staging.resolve(GenerationFolders.CONTENT));
            return new StagedGeneration(this, staging, new Manifest(group, id, cutTime, entries));
        } catch (IOException | IllegalArgumentException e) {
            discard(staging);
            throw new ReplicationException("cannot take snapshot " + id + " of " + group, e);
        }
    }

    /**
 * Creates an empty staging directory for a generation that is being received.
 */
    public StagedGeneration begin(Manifest manifest) {
        return new StagedGeneration(this, newStaging(manifest.id()), manifest);
    }

    void commit(StagedGeneration staged) {
        Manifest manifest = staged.manifest();
        try {
            staged.makeDurable();
            synchronized (this) {
                Optional<Manifest> held = Optional.ofNullable(complete.get(manifest.id()));
                if (held.equals(Optional.of(manifest))) {
                    discard(staged.folder());
                    return;
                }
                if (held.isPresent()) {
                    drop(manifest.id());
                }
                folders.rename(staged.folder(), folders.folder(manifest.id()));
                complete.put(manifest.id(), manifest);
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot commit generation " + manifest.id() + " of " + group, e);
        }
        prune();
    }

    private synchronized void prune() {
        int surplus = complete.size() - KEPT;
        for (GenerationId id : List.copyOf(complete.keySet()).subList(0, Math.max(0, surplus))) {
            if (!pins.containsKey(id)) {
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
        folders.drop(id);
        complete.remove(id);
    }

    /**
 * Durably deletes the generations of earlier epochs that are numbered above {@code floor}. The new primary started without them, so they are not part of its history.
 */
    public synchronized void dropBeyond(Epoch epoch, Generation floor) {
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

    /**
 * Moves a corrupt generation aside for inspection.
 */
    public synchronized void dropDamaged(Manifest manifest) {
        try {
            if (complete.containsKey(manifest.id())) {
                folders.setAside(manifest.id(), "content verification failed");
                complete.remove(manifest.id());
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot quarantine " + manifest.id() + " of " + group, e);
        }
    }

    /** Checks every page of a complete generation against its digest. */
    public void verify(Manifest manifest) {
        try {
            for (Entry entry : manifest.entries()) {
                if (entry instanceof Entry.Content content) {
                    PageFiles.verify(file(manifest.id(), content), content);
                }
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "generation " + manifest.id() + " of " + group + " is damaged", e);
        }
    }

    /**
 * Verifies a generation and replaces the volumes' content with it. Safe to repeat after an interruption.
 * @param claims the volume directories, by claim name
 */
    public void install(Manifest manifest, Map<String, Path> claims) {
        verify(manifest);
        try {
            new VolumeFolders(claims).putBack(manifest.entries(), folders.folder(manifest.id()));
        } catch (IOException e) {
            throw new ReplicationException("cannot restore " + manifest.id() + " of " + group, e);
        }
    }

    /**
 * Returns true if the current content of the volumes equals the manifest.
 */
    public boolean isLive(Manifest manifest, Map<String, Path> claims) {
        try {
            return new VolumeFolders(claims).read().equals(manifest.entries());
        } catch (IOException e) {
            throw new ReplicationException("cannot read the volumes of " + group, e);
        }
    }

    /**
 * Copies the volumes to {@code divergence-eN} for manual recovery, unless that directory exists. The copy is never deleted automatically.
 * @return the divergence directory
 */
    public Path keepDivergence(Epoch epoch, Instant now, Map<String, Path> claims) {
        Path kept = folders.divergence(epoch);
        if (Files.exists(kept)) {
            return kept;
        }
        try (StagedGeneration staged =
                stage(new GenerationId(epoch, Generation.NONE), now, claims)) {
            staged.makeDurable();
            folders.rename(staged.folder(), kept);
            return kept;
        } catch (IOException e) {
            throw new ReplicationException("cannot preserve the unreplicated writes of " + group, e);
        }
    }

    private Path newStaging(GenerationId id) {
        try {
            return folders.newStaging(id.toString());
        } catch (IOException e) {
            throw new ReplicationException("cannot write generations of " + group, e);
        }
    }

    void discard(Path staging) {
        folders.discard(staging);
    }
}
