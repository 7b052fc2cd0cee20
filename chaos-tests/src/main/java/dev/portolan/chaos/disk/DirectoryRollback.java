package dev.portolan.chaos.disk;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Rolls back changes to directory entries: the creation, removal and renaming of files and
 * directories.
 */
final class DirectoryRollback {
    private final Path directory;
    private final Path retainedDirectory;
    private final Map<Long, Path> byInode;

    /**
     * Indexes the data directory by inode.
     *
     * @param retainedDirectory holds hard links to removed and replaced files, named by inode
     *     number
     */
    DirectoryRollback(Path directory, Path retainedDirectory) throws IOException {
        this.directory = directory;
        this.retainedDirectory = retainedDirectory;
        this.byInode = indexByInode();
    }

    /**
     * Returns the path of an inode, which is its retained link if the file was removed, or null if
     * there is neither.
     */
    @Nullable Path find(long inode) {
        Path path = byInode.get(inode);
        Path removed = retainedDirectory.resolve(Long.toString(inode));
        return path != null || !Files.exists(removed) ? path : removed;
    }

    /** Undoes the changes, which must be ordered newest first. */
    void undo(List<UndoRecord> changes) throws IOException {
        for (UndoRecord change : changes) {
            switch (change) {
                case UndoRecord.Create create -> undo(create);
                case UndoRecord.Remove remove -> undo(remove);
                case UndoRecord.Rename rename -> undo(rename);
                case UndoRecord.Write write -> throw notADirectoryChange(write);
                case UndoRecord.Resize resize -> throw notADirectoryChange(resize);
                case UndoRecord.Sync sync -> throw notADirectoryChange(sync);
                case UndoRecord.SyncRange sync -> throw notADirectoryChange(sync);
                case UndoRecord.SyncFailed sync -> throw notADirectoryChange(sync);
                case UndoRecord.SyncDirectory sync -> throw notADirectoryChange(sync);
                case UndoRecord.Cancel cancel -> throw notADirectoryChange(cancel);
            }
        }
    }

    private void undo(UndoRecord.Create create) throws IOException {
        Path parent = byInode.get(create.directoryInode());
        if (parent != null) {
            deleteTree(parent.resolve(create.name()));
        }
    }

    private void undo(UndoRecord.Remove remove) throws IOException {
        Path parent = byInode.get(remove.directoryInode());
        if (parent == null) {
            return;
        }
        Path file = parent.resolve(remove.name());
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (remove.isDirectory()) {
            Files.createDirectory(file);
            // Older records refer to the directory by the inode that it had then.
            byInode.put(remove.inode(), file);
        } else {
            Files.createLink(file, retainedDirectory.resolve(Long.toString(remove.inode())));
        }
    }

    private void undo(UndoRecord.Rename rename) throws IOException {
        Path fromParent = byInode.get(rename.fromDirectory());
        Path toParent = byInode.get(rename.toDirectory());
        if (fromParent == null || toParent == null) {
            return;
        }
        Path to = toParent.resolve(rename.to());
        if (!Files.exists(to, LinkOption.NOFOLLOW_LINKS) || !hasRecordedInode(to, rename.inode())) {
            return;
        }
        Path from = Files.move(to, fromParent.resolve(rename.from()));
        if (rename.replacedInode() != 0) {
            Files.createLink(to, retainedDirectory.resolve(Long.toString(rename.replacedInode())));
        }
        byInode.replaceAll(
                (_, path) -> path.startsWith(to) ? from.resolve(to.relativize(path)) : path);
    }

    private boolean hasRecordedInode(Path path, long recorded) throws IOException {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                ? path.equals(byInode.get(recorded))
                : inode(path) == recorded;
    }

    static void deleteTree(Path root) throws IOException {
        if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
            MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }

    private Map<Long, Path> indexByInode() throws IOException {
        Map<Long, Path> paths = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                paths.put(inode(file), file);
            }
        }
        return paths;
    }

    private static long inode(Path file) throws IOException {
        return (Long) Files.getAttribute(file, "unix:ino", LinkOption.NOFOLLOW_LINKS);
    }

    private static IllegalArgumentException notADirectoryChange(UndoRecord undo) {
        return new IllegalArgumentException(undo + " is not a change to a directory entry");
    }
}
