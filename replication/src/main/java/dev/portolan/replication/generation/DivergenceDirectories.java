package dev.portolan.replication.generation;

import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.replication.ReplicationException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists and discards the directories in which {@link GenerationStore#preserveDivergence} has saved
 * a group's unreplicated writes. One thread updates; any thread may read.
 */
public final class DivergenceDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceDirectories.class);
    private static final Pattern NAME = Pattern.compile("divergence-e([0-9]{1,18})");

    private final Path root;
    private volatile List<Divergence> retained = List.of();

    /**
     * @param root the directory of the group's {@link GenerationStore}
     */
    public DivergenceDirectories(Path root) {
        this.root = root.toAbsolutePath();
    }

    /** Returns the directories that the last {@link #update} found, oldest first. */
    public List<Divergence> retained() {
        return retained;
    }

    /**
     * Deletes the directories of the given epochs, and lists the others. A directory never changes,
     * so it is measured only once.
     *
     * @throws ReplicationException if a directory cannot be listed or deleted
     */
    public void update(List<Epoch> discard) {
        List<Divergence> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root, "divergence-e*")) {
            for (Path directory : entries) {
                Matcher name = NAME.matcher(directory.getFileName().toString());
                if (name.matches()) {
                    var epoch = new Epoch(Long.parseLong(name.group(1)));
                    if (discard.contains(epoch)) {
                        delete(directory);
                    } else {
                        found.add(describe(epoch, directory.resolve("content")));
                    }
                }
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot list or discard the divergences in " + root, e);
        }
        retained = found.stream().sorted(Comparator.comparing(Divergence::epoch)).toList();
    }

    /**
     * Renames first, so that a crash leaves no partial copy. The store removes staging directories.
     */
    private void delete(Path directory) throws IOException {
        Path staging = root.resolve("staging-discarded-" + directory.getFileName());
        Files.move(directory, staging, StandardCopyOption.ATOMIC_MOVE);
        DurableFileOps.sync(root);
        DurableFileOps.deleteRecursively(staging);
        LOG.info("event=divergence-discarded folder={}", directory);
    }

    private Divergence describe(Epoch epoch, Path content) {
        return retained.stream()
                .filter(known -> known.epoch().equals(epoch))
                .findFirst()
                .orElseGet(() -> new Divergence(epoch, size(content), content.toString()));
    }

    /** Returns 0 if the tree cannot be walked, which must not hide that the directory exists. */
    private static long size(Path content) {
        try (Stream<Path> paths = Files.walk(content)) {
            long bytes = 0;
            for (var iterator = paths.iterator(); iterator.hasNext(); ) {
                Path path = iterator.next();
                bytes +=
                        Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS) ? Files.size(path) : 0;
            }
            return bytes;
        } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                    "event=divergence-not-measured folder={} reason=\"{}\"",
                    content,
                    e.getMessage());
            return 0;
        }
    }
}
