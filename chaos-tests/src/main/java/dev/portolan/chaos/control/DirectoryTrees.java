package dev.portolan.chaos.control;

import com.google.common.collect.Streams;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Recursive deletion and listing of directories. */
public final class DirectoryTrees {
    private DirectoryTrees() {}

    public static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /** Replaces a directory by an empty one, and returns its absolute path. */
    public static Path recreate(Path directory) throws IOException {
        delete(directory);
        return Files.createDirectories(directory.toAbsolutePath());
    }

    /** Returns the total size of the files under a directory that may change meanwhile. */
    static long sizeBytes(Path directory) {
        // A deleted directory has no children, and a deleted file has length 0.
        return Streams.stream(
                        com.google.common.io.Files.fileTraverser()
                                .depthFirstPreOrder(directory.toFile()))
                .filter(File::isFile)
                .mapToLong(File::length)
                .sum();
    }

    /** Returns the sorted relative paths of all regular files under a directory. */
    static List<String> listFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }
}
