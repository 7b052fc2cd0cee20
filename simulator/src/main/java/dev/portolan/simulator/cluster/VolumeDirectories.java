package dev.portolan.simulator.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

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
        copyTree(source, staging);
        Files.move(staging, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void copyTree(Path source, Path target) throws IOException {
        Files.createDirectories(target);
        for (Path entry : MoreFiles.listFiles(source)) {
            Path copy = target.resolve(source.relativize(entry));
            if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                copyTree(entry, copy);
            } else {
                Files.copy(entry, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static void deleteRecursively(Path root) throws IOException {
        if (Files.exists(root)) {
            MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
