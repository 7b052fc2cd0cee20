package dev.portolan.replication.generation;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * File system operations for snapshot storage: crash-safe writes, fsync, recursive deletion and
 * POSIX permissions.
 */
public final class DurableFileOps {
    private static final PosixFilePermission[] PERMISSIONS_BY_BIT = {
        PosixFilePermission.OTHERS_EXECUTE,
        PosixFilePermission.OTHERS_WRITE,
        PosixFilePermission.OTHERS_READ,
        PosixFilePermission.GROUP_EXECUTE,
        PosixFilePermission.GROUP_WRITE,
        PosixFilePermission.GROUP_READ,
        PosixFilePermission.OWNER_EXECUTE,
        PosixFilePermission.OWNER_WRITE,
        PosixFilePermission.OWNER_READ,
    };

    private DurableFileOps() {}

    /** Replaces a file so that after a crash it has either the old or the new content. */
    public static void replaceAtomically(Path file, byte[] content) throws IOException {
        Path staged = file.resolveSibling(file.getFileName() + ".new");
        try (FileChannel channel =
                FileChannel.open(
                        staged,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING)) {
            ByteBuffer buffer = ByteBuffer.wrap(content);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            channel.force(true);
        }
        Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
        sync(parent(file));
    }

    /** Calls fsync on a file or directory. */
    static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /**
     * Creates a directory and its missing ancestors, and syncs each parent so that they survive a
     * crash.
     */
    public static void createDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parentDirectory = parent(directory.toAbsolutePath());
        createDirectories(parentDirectory);
        Files.createDirectories(directory);
        sync(parentDirectory);
    }

    /**
     * Syncs every file in a tree, then every directory.
     *
     * @param alreadySynced files to skip
     */
    static void syncTree(Path root, Set<Path> alreadySynced) throws IOException {
        List<Path> directories = new ArrayList<>();
        var syncer = new ParallelFsync();
        try {
            Files.walkFileTree(
                    root,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(
                                Path file, BasicFileAttributes attributes) {
                            if (attributes.isRegularFile() && !alreadySynced.contains(file)) {
                                syncer.submit(file);
                            }
                            return FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult preVisitDirectory(
                                Path directory, BasicFileAttributes attributes) {
                            directories.add(directory);
                            return FileVisitResult.CONTINUE;
                        }
                    });
            syncer.await();
            directories.forEach(syncer::submit);
            syncer.await();
        } finally {
            syncer.awaitIdle();
        }
    }

    /** Deletes a directory tree if it exists, without following symbolic links. */
    static void deleteRecursively(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    /**
     * Deletes everything inside a directory, without following symbolic links. A root that is not a
     * directory is itself deleted.
     */
    static void deleteContents(Path root) throws IOException {
        if (Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)) {
            MoreFiles.deleteDirectoryContents(root, RecursiveDeleteOption.ALLOW_INSECURE);
        } else {
            Files.delete(root);
        }
    }

    static int permissions(Path path) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(
                        path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (view == null) {
            return Files.isDirectory(path) ? 0755 : 0644;
        }
        Set<PosixFilePermission> granted = view.readAttributes().permissions();
        int bits = 0;
        for (int i = 0; i < PERMISSIONS_BY_BIT.length; i++) {
            bits |= granted.contains(PERMISSIONS_BY_BIT[i]) ? 1 << i : 0;
        }
        return bits;
    }

    /**
     * Sets and syncs a directory's permissions. Opens it first, because the new mode may forbid
     * reading.
     */
    static void setDirectoryPermissions(Path directory, int permissions) throws IOException {
        if (permissions(directory) != permissions) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                setPermissions(directory, permissions);
                channel.force(true);
            }
        }
    }

    static void setPermissions(Path path, int permissions) throws IOException {
        Set<PosixFilePermission> granted = EnumSet.noneOf(PosixFilePermission.class);
        for (int i = 0; i < PERMISSIONS_BY_BIT.length; i++) {
            if ((permissions & (1 << i)) != 0) {
                granted.add(PERMISSIONS_BY_BIT[i]);
            }
        }
        if (Files.getFileAttributeView(path, PosixFileAttributeView.class) != null) {
            Files.setPosixFilePermissions(path, granted);
        }
    }

    static Path parent(Path path) {
        Path parent = path.getParent();
        if (parent == null) {
            throw new IllegalArgumentException(path + " has no parent directory");
        }
        return parent;
    }
}
