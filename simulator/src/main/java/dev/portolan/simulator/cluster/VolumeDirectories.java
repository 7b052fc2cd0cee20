package dev.portolan.simulator.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Executes the volume and snapshot effects of the simulated controllers on the file system. Every
 * operation is safe to repeat.
 */
final class VolumeDirectories {
    private static final String STAGING_SUFFIX = ".part";

    private final VolumePaths paths;

    VolumeDirectories(VolumePaths paths) {
        this.paths = paths;
    }

    void create(ControllerEffect.CreateVolume effect) throws IOException {
        Files.createDirectories(paths.claim(effect.namespace(), effect.claim()));
    }

    void remove(ControllerEffect.DeleteVolume effect) throws IOException {
        deleteRecursively(paths.claim(effect.namespace(), effect.claim()));
    }

    void remove(ControllerEffect.DeleteSnapshot effect) throws IOException {
        deleteRecursively(paths.snapshot(effect.namespace(), effect.snapshot()));
    }

    void takeSnapshot(ControllerEffect.TakeSnapshot effect) throws IOException {
        copy(
                paths.claim(effect.namespace(), effect.claim()),
                paths.snapshot(effect.namespace(), effect.snapshot()));
    }

    void restore(ControllerEffect.RestoreSnapshot effect) throws IOException {
        Path target = paths.claim(effect.namespace(), effect.claim());
        if (!Files.exists(target)) {
            copy(paths.snapshot(effect.namespace(), effect.snapshot()), target);
        }
    }

    /** Copies into a sibling directory and renames it, so that a partial copy is never visible. */
    private static void copy(Path source, Path target) throws IOException {
        Path staging = target.resolveSibling(target.getFileName() + STAGING_SUFFIX);
        deleteRecursively(staging);
        deleteRecursively(target);
        Files.createDirectories(staging);
        Files.walkFileTree(
                source,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(
                            Path directory, BasicFileAttributes attributes) throws IOException {
                        Files.createDirectories(staging.resolve(source.relativize(directory)));
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.copy(
                                file,
                                staging.resolve(source.relativize(file)),
                                StandardCopyOption.COPY_ATTRIBUTES);
                        return FileVisitResult.CONTINUE;
                    }
                });
        Files.move(staging, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void deleteRecursively(Path root) throws IOException {
        if (Files.exists(root)) {
            MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
