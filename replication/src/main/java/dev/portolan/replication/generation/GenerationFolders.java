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
 * The directory layout of a {@link GenerationStore}: {@code e5-g41} (epoch 5, generation 41) with {@code manifest} and {@code content/CLAIM/PATH}, plus {@code staging-…}, {@code divergence-e5} and {@code damaged-e5-g41}.
 * 
 * <p>A generation is added or removed by one atomic rename. Callers must not use the same directory from two threads.
 */
final class GenerationFolders {
    static final String MANIFEST = "manifest";
    static final String CONTENT = "content";

    private static final Logger LOG = LoggerFactory.getLogger(GenerationFolders.class);
    private static final String STAGING = "staging-";
    private static final String DIVERGENCE = "divergence-e";
    private static final String DAMAGED = "damaged-";

    private final GroupName group;
    private final Path root;

    GenerationFolders(GroupName group, Path root) {
        this.group = group;
        this.root = root;
    }

    /**
 * Returns the complete generations. Deletes leftover staging directories, and quarantines generations with a missing or invalid manifest.
 */
    Map<GenerationId, Manifest> open() throws IOException {
        Map<GenerationId, Manifest> complete = new TreeMap<>();
        Disk.createFolder(root);
        for (Path folder : list()) {
            String name = String.valueOf(folder.getFileName());
            if (name.startsWith(STAGING)) {
                Disk.remove(folder);
            }
            Optional<GenerationId> id = GenerationId.parse(name);
            if (id.isPresent()) {
                try {
                    complete.put(id.get(), manifest(id.get()));
                } catch (DamagedException e) {
                    setAside(id.get(), String.valueOf(e.getMessage()));
                }
            }
        }
        return complete;
    }

    private Iterable<Path> list() throws IOException {
        try (Stream<Path> folders = Files.list(root)) {
            return folders.toList();
        }
    }

    /**
 * Corruption of one generation. Any other {@link IOException} is treated as a disk failure.
 */
    private static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1;

        DamagedException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private Manifest manifest(GenerationId id) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(folder(id).resolve(MANIFEST));
        } catch (NoSuchFileException e) {
            throw new DamagedException("the manifest is missing", e);
        }
        try {
            Manifest manifest = Manifest.parse(bytes);
            if (!manifest.id().equals(id) || !manifest.group().equals(group)) {
                throw new IOException("the manifest belongs to " + manifest.id() + " of " + manifest.group());
            }
            return manifest;
        } catch (IOException e) {
            throw new DamagedException(String.valueOf(e.getMessage()), e);
        }
    }

    Path folder(GenerationId id) {
        return root.resolve(id.toString());
    }

    static Path place(Path generation, Entry entry) {
        return generation.resolve(CONTENT).resolve(entry.claim()).resolve(entry.path());
    }

    Path divergence(Epoch epoch) {
        return root.resolve(DIVERGENCE + epoch);
    }

    Path newStaging(String name) throws IOException {
        return Files.createTempDirectory(root, STAGING + name + "-");
    }

    /**
 * Atomically renames an already synced directory, and syncs the store's root.
 */
    void rename(Path folder, Path name) throws IOException {
        Files.move(folder, name, StandardCopyOption.ATOMIC_MOVE);
        Disk.sync(root);
    }

    /**
 * Removes a generation by a durable rename, then deletes its files. {@link #open} cleans up any that remain.
 */
    void drop(GenerationId id) throws IOException {
        Path gone = newStaging(id + "-gone");
        rename(folder(id), gone.resolve(CONTENT));
        discard(gone);
    }

    /**
 * Moves a corrupt generation aside for inspection, replacing any earlier quarantined one.
 */
    void setAside(GenerationId id, String reason) throws IOException {
        for (Path path : list()) {
            if (String.valueOf(path.getFileName()).startsWith(DAMAGED)) {
                Disk.remove(path);
            }
        }
        Path aside = root.resolve(DAMAGED + id);
        rename(folder(id), aside);
        LOG.error(
                "event=generation-quarantined group={} directory={} reason=\"{}\"",
                group,
                aside,
                reason);
    }

    void discard(Path staging) {
        try {
            Disk.remove(staging);
        } catch (IOException e) {
            LOG.warn("event=staging-cleanup-failed directory={} reason=\"{}\"", staging, e.getMessage());
        }
    }
}
