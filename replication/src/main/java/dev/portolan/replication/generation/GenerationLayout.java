package dev.portolan.replication.generation;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The directory layout of a {@link GenerationStore}: {@code e5-g41} (epoch 5, generation 41) with
 * {@code manifest} and {@code content/CLAIM/PATH}, plus {@code staging-…}, {@code divergence-e5}
 * and {@code damaged-e5-g41}. These three hold unfinished work, a deposed writer's unreplicated
 * data, and a corrupt generation.
 *
 * <p>A generation is a numbered snapshot of a volume group, and the epoch is its writer's fencing
 * token. A generation is added or removed by one atomic rename. Callers must not use the same
 * directory from two threads.
 */
final class GenerationLayout {
    static final String MANIFEST = "manifest";
    static final String CONTENT = "content";

    private static final Logger LOG = LoggerFactory.getLogger(GenerationLayout.class);
    private static final String STAGING_PREFIX = "staging-";
    private static final String DIVERGENCE_PREFIX = "divergence-e";
    private static final String DAMAGED_PREFIX = "damaged-";

    private final GroupName group;
    private final Path root;

    GenerationLayout(GroupName group, Path root) {
        this.group = group;
        this.root = root;
    }

    /**
     * Returns the complete generations. Deletes leftover staging directories, and quarantines
     * generations with a missing or invalid manifest.
     */
    Map<GenerationId, GenerationManifest> recover() throws IOException {
        Map<GenerationId, GenerationManifest> complete = new TreeMap<>();
        DurableFileOps.createDirectories(root);
        for (Path directory : list()) {
            String name = String.valueOf(directory.getFileName());
            if (name.startsWith(STAGING_PREFIX)) {
                DurableFileOps.deleteRecursively(directory);
            }
            Optional<GenerationId> id = GenerationId.parse(name);
            if (id.isPresent()) {
                try {
                    complete.put(id.get(), readManifest(id.get()));
                } catch (CorruptGenerationException e) {
                    quarantine(id.get(), String.valueOf(e.getMessage()));
                }
            }
        }
        return complete;
    }

    private Iterable<Path> list() throws IOException {
        try (Stream<Path> directories = Files.list(root)) {
            return directories.toList();
        }
    }

    /** Corruption of one generation. Any other {@link IOException} is treated as a disk failure. */
    private static final class CorruptGenerationException extends IOException {
        private static final long serialVersionUID = 1;

        CorruptGenerationException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private GenerationManifest readManifest(GenerationId id) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(directory(id).resolve(MANIFEST));
        } catch (NoSuchFileException e) {
            throw new CorruptGenerationException("the manifest is missing", e);
        }
        try {
            GenerationManifest manifest = GenerationManifest.parse(bytes);
            if (!manifest.id().equals(id) || !manifest.group().equals(group)) {
                throw new IOException(
                        "the manifest belongs to " + manifest.id() + " of " + manifest.group());
            }
            return manifest;
        } catch (IOException e) {
            throw new CorruptGenerationException(String.valueOf(e.getMessage()), e);
        }
    }

    Path directory(GenerationId id) {
        return root.resolve(id.toString());
    }

    static Path contentPath(Path generationDirectory, ManifestEntry entry) {
        return generationDirectory.resolve(CONTENT).resolve(entry.claim()).resolve(entry.path());
    }

    Path divergenceDirectory(Epoch epoch) {
        return root.resolve(DIVERGENCE_PREFIX + epoch);
    }

    Path createStagingDirectory(String name) throws IOException {
        return Files.createTempDirectory(root, STAGING_PREFIX + name + "-");
    }

    /** Atomically renames an already synced directory, and syncs the store's root. */
    void rename(Path directory, Path target) throws IOException {
        Files.move(directory, target, StandardCopyOption.ATOMIC_MOVE);
        DurableFileOps.sync(root);
    }

    /**
     * Removes a generation by a durable rename, then deletes its files. {@link #recover} cleans up
     * any that remain.
     */
    void delete(GenerationId id) throws IOException {
        Path trash = createStagingDirectory(id + "-gone");
        rename(directory(id), trash.resolve(CONTENT));
        discard(trash);
    }

    /** Moves a corrupt generation aside for inspection, replacing any earlier quarantined one. */
    void quarantine(GenerationId id, String reason) throws IOException {
        for (Path path : list()) {
            if (String.valueOf(path.getFileName()).startsWith(DAMAGED_PREFIX)) {
                DurableFileOps.deleteRecursively(path);
            }
        }
        Path target = root.resolve(DAMAGED_PREFIX + id);
        rename(directory(id), target);
        LOG.error(
                "event=generation-quarantined group={} directory={} reason=\"{}\"",
                group,
                target,
                reason);
    }

    void discard(Path staging) {
        try {
            DurableFileOps.deleteRecursively(staging);
        } catch (IOException e) {
            LOG.warn(
                    "event=staging-cleanup-failed directory={} reason=\"{}\"",
                    staging,
                    e.getMessage());
        }
    }
}
