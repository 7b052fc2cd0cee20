package dev.portolan.replication.generation;

import com.google.common.io.Closer;

import dev.portolan.replication.generation.ManifestEntry.Data;
import dev.portolan.replication.linux.Descriptor;
import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Durably writes a generation's entries into a file system. All access is by descriptor, so no
 * symbolic link is followed, whether it comes from the generation or was in the volume. Use an
 * instance once.
 */
final class VolumeRestorer implements AutoCloseable {
    private static final int BLOCK_BYTES = 4096;

    /** A large file goes to the disk in steps of this size, and leaves the page cache. */
    private static final int WRITE_BEHIND_BYTES = 4 << 20;

    /** A directory whose metadata is applied after its entries, which would change or obey it. */
    private record Unfinished(OpenDirectory directory, FileMetadata metadata) {}

    private final PageReader pages;
    private final boolean skipOwners;
    private final Deque<Unfinished> parents = new ArrayDeque<>();
    private final ParallelFsync syncer = new ParallelFsync();
    private boolean exporting;

    /** The file or raw volume whose segments are being written. */
    private @Nullable Output output;

    /** A file that is written in ascending order. */
    private static final class Output {
        private final OpenFile file;
        private final FileMetadata metadata;
        private final boolean sparse;
        private PageDigests lastSegment = PageDigests.EMPTY;
        private long nextPage;
        private int dirtyBytes;

        Output(OpenFile file, FileMetadata metadata, boolean sparse) {
            this.file = file;
            this.metadata = metadata;
            this.sparse = sparse;
        }

        void write(ByteBuffer bytes, long offset) throws IOException {
            dirtyBytes += bytes.remaining();
            file.write(bytes, offset);
            if (dirtyBytes >= WRITE_BEHIND_BYTES) {
                file.releaseCache();
                dirtyBytes = 0;
            }
        }
    }

    VolumeRestorer(PageReader pages, boolean skipOwners) {
        this.skipOwners = skipOwners;
        this.pages = pages;
    }

    static Set<String> claims(ManifestReader manifest) throws IOException {
        Set<String> claims = new HashSet<>();
        while (manifest.next()) {
            if (manifest.path().depth() == 0) {
                claims.add(manifest.path().names().getFirst());
            }
        }
        return claims;
    }

    /** Returns the volumes that a generation has, by claim name, and checks that each fits. */
    static Map<String, Path> checkTargets(ManifestReader manifest, Map<String, Path> volumes)
            throws IOException {
        Map<String, Path> targets = new HashMap<>();
        while (manifest.next()) {
            if (manifest.path().depth() == 0) {
                targets.put(manifest.path().name(), checkTarget(manifest.entry(), volumes));
            }
        }
        return targets;
    }

    /** Replaces the content of the volumes that the generation has. */
    void restore(ManifestReader manifest, Map<String, Path> volumes) throws IOException {
        while (manifest.next()) {
            ManifestEntry entry = manifest.entry();
            if (entry.path().segment() == 0) {
                finishBelow(entry.path().depth());
                if (parents.isEmpty()) {
                    restoreRoot(entry, volumes);
                } else {
                    create(parents.getLast().directory(), entry);
                }
            }
            writePages(entry.pages());
        }
        finishBelow(0);
        syncer.flush();
    }

    /**
     * Restores into empty file systems while a check of the pages runs on another thread. If either
     * fails, the volumes are emptied again.
     */
    void restoreDuring(ParallelTasks.Task check, ManifestReader manifest, Map<String, Path> volumes)
            throws IOException {
        Map<Path, FileMetadata> roots = new HashMap<>();
        for (Path volume : volumes.values()) {
            try (Inode root = Inode.ofTrusted(volume)) {
                roots.put(volume, FileMetadata.read(root, root.status()));
            }
        }
        try (var tasks = new ParallelTasks()) {
            tasks.start(check);
            try {
                restore(manifest, volumes);
            } finally {
                tasks.awaitAll(); // Damage takes precedence over a failure to write.
            }
        } catch (IOException | RuntimeException e) {
            try {
                undo(roots);
            } catch (IOException failure) {
                e.addSuppressed(failure);
            }
            throw e;
        }
    }

    private void undo(Map<Path, FileMetadata> roots) throws IOException {
        close(); // On NFS, an open file keeps its directory from being deleted.
        for (var before : roots.entrySet()) {
            try (Inode root = Inode.ofTrusted(before.getKey())) {
                empty(root);
                FileMetadata metadata = before.getValue();
                FileStatus now = root.status();
                metadata.applyTo(root, now.uid() == metadata.uid() && now.gid() == metadata.gid());
            }
        }
    }

    /**
     * Writes the volumes into an empty directory, each under its claim's name, for a person to
     * read. The copy grants nothing on this host: it has no owners, attributes, setuid bits or
     * nodes, and a raw volume becomes a file.
     */
    void export(ManifestReader manifest, Path target) throws IOException {
        exporting = true;
        try (Inode inode = Inode.ofTrusted(target);
                OpenDirectory top = inode.openDirectory()) {
            while (manifest.next()) {
                if (manifest.path().segment() == 0) {
                    finishBelow(manifest.path().depth());
                    create(
                            parents.isEmpty() ? top : parents.getLast().directory(),
                            manifest.entry());
                }
                writePages(manifest.pages());
            }
            finishBelow(0);
            syncer.flush();
            top.sync();
        }
    }

    /** Returns the path of the volume for a root entry, after checking its type and size. */
    private static Path checkTarget(ManifestEntry root, Map<String, Path> volumes)
            throws IOException {
        Path path = volumes.get(root.path().name());
        if (path == null) {
            throw new IOException("claim " + root.path() + " has no volume on this member");
        }
        try (Inode target = Inode.ofTrusted(path)) {
            FileType type = target.status().type();
            if (type != root.metadata().type()) {
                throw new IOException(
                        "claim "
                                + root.path()
                                + " is a "
                                + type
                                + " here; expected a "
                                + root.metadata().type());
            }
            if (type == FileType.BLOCK_DEVICE) {
                try (OpenFile device = target.openForReading()) {
                    if (device.sizeBytes() < root.pages().sizeBytes()) {
                        throw new IOException(
                                "claim "
                                        + root.path()
                                        + " has "
                                        + device.sizeBytes()
                                        + " bytes here; expected at least "
                                        + root.pages().sizeBytes());
                    }
                }
            }
        }
        return path;
    }

    private void restoreRoot(ManifestEntry entry, Map<String, Path> volumes) throws IOException {
        try (Inode root = Inode.ofTrusted(checkTarget(entry, volumes))) {
            if (entry.content() instanceof Data) {
                output = new Output(root.openForWriting(), entry.metadata(), false);
                return;
            }
            empty(root);
            parents.addLast(new Unfinished(root.openDirectory(), entry.metadata()));
        }
    }

    private static void empty(Inode root) throws IOException {
        root.setPermissions(0700);
        // New files would inherit a default ACL that the volume had before.
        for (String name : FileMetadata.portableAttributes(root).keySet()) {
            root.removeExtendedAttribute(name);
        }
        try (OpenDirectory directory = root.openDirectory()) {
            deleteContents(directory, 0);
        }
    }

    private static void deleteContents(OpenDirectory directory, int depth) throws IOException {
        if (depth > GenerationLimits.MAX_DEPTH) {
            throw new IOException(
                    "cannot empty the volume: it has more than "
                            + GenerationLimits.MAX_DEPTH
                            + " levels");
        }
        for (String name : directory.list(GenerationLimits.MAX_NAME_HEAP_BYTES)) {
            try (Inode inode = directory.find(name)) {
                if (inode == null || (depth == 0 && name.equals(VolumeScanner.LOST_AND_FOUND))) {
                    continue;
                }
                FileStatus status = inode.status();
                if (status.isMountPoint()) {
                    throw new IOException(
                            "cannot empty the volume: " + inode + " is a mount point");
                }
                if (status.type() == FileType.DIRECTORY) {
                    inode.setPermissions(0700);
                    try (OpenDirectory child = inode.openDirectory()) {
                        deleteContents(child, depth + 1);
                    }
                }
                directory.delete(name, status.type());
            }
        }
    }

    private void create(OpenDirectory parent, ManifestEntry entry) throws IOException {
        String name = entry.path().name();
        FileMetadata metadata = entry.metadata();
        if (exporting && !isExported(entry)) {
            return;
        }
        switch (entry.content()) {
            case ManifestEntry.Directory _ ->
                    parents.addLast(new Unfinished(parent.createDirectory(name), metadata));
            case Data data ->
                    output =
                            new Output(
                                    parent.createFile(name), metadata, data.sparse() || exporting);
            case ManifestEntry.HardLink(EntryPath first) -> createHardLink(parent, name, first);
            case ManifestEntry.Symlink(String target) -> {
                try (Inode link = parent.createSymlink(name, target)) {
                    apply(metadata, link);
                }
            }
            case ManifestEntry.Node(long deviceNumber) -> {
                try (Inode node = parent.createNode(name, metadata.type(), deviceNumber)) {
                    apply(metadata, node);
                }
            }
        }
    }

    private static boolean isExported(ManifestEntry entry) {
        FileType type = entry.metadata().type();
        return switch (entry.content()) {
            case ManifestEntry.Directory _, Data _, ManifestEntry.Symlink _ -> true;
            case ManifestEntry.HardLink _ -> type == FileType.REGULAR || type == FileType.SYMLINK;
            case ManifestEntry.Node _ -> false;
        };
    }

    /** Writes a segment into the open file, if there is one. */
    private void writePages(PageDigests digests) throws IOException {
        Output out = output;
        if (out == null) {
            return;
        }
        out.lastSegment = digests;
        for (int index = 0; index < digests.count(); index++) {
            long page = digests.pageNumber(index);
            writeZeros(out, page);
            out.nextPage++;
            ByteBuffer bytes =
                    pages.read(digests.digest(index), digests.length(index))
                            .orElseThrow(() ->
                                    new DamagedGenerationException(
                                            "a page of " + out.file + " is lost"));
            int step = out.sparse ? BLOCK_BYTES : PageDigest.PAGE_BYTES;
            for (int start = 0; start < bytes.limit(); start += step) {
                ByteBuffer block = bytes.slice(start, Math.min(step, bytes.limit() - start));
                if (!out.sparse || !PageDigest.hasOnlyZeros(block)) {
                    out.write(block, page * PageDigest.PAGE_BYTES + start);
                }
            }
        }
    }

    /** Fills the pages up to {@code endPage}, unless the file has holes. */
    private static void writeZeros(Output out, long endPage) throws IOException {
        for (long page = out.nextPage; !out.sparse && page < endPage; page++) {
            out.write(
                    PageDigest.zeros(out.lastSegment.lengthOfPage(page)),
                    page * PageDigest.PAGE_BYTES);
        }
        out.nextPage = endPage;
    }

    private void finishFile(Output out) throws IOException {
        long sizeBytes = out.lastSegment.sizeBytes();
        writeZeros(out, PageDigests.pageCount(sizeBytes));
        if (out.sparse) {
            out.file.resize(sizeBytes);
        }
        if (exporting || out.metadata.type() == FileType.REGULAR) {
            out.file.startWriteback();
            apply(out.metadata, out.file);
        }
        output = null;
        syncer.add(out.file);
    }

    private void createHardLink(OpenDirectory parent, String name, EntryPath first)
            throws IOException {
        List<String> names = first.names();
        try (Closer opened = Closer.create()) {
            OpenDirectory directory = parents.getFirst().directory();
            for (String step : names.subList(1, names.size() - 1)) {
                directory = directory.openDirectory(step);
                opened.register(directory::close);
            }
            parent.createHardLink(name, directory, first.name());
        }
    }

    /** Completes the open file, and the directories from this depth on. */
    private void finishBelow(int depth) throws IOException {
        if (output != null) {
            finishFile(output);
        }
        while (parents.size() > depth) {
            apply(parents.getLast().metadata(), parents.getLast().directory());
            syncer.add(parents.removeLast().directory());
        }
    }

    private void apply(FileMetadata metadata, Descriptor inode) throws IOException {
        if (exporting) {
            metadata.applyUnprivilegedTo(inode);
        } else {
            metadata.applyTo(inode, skipOwners);
        }
    }

    @Override
    public void close() throws IOException {
        try (Closer closer = Closer.create()) {
            closer.register(syncer::close);
            if (output != null) {
                closer.register(output.file::close);
            }
            parents.forEach(parent -> closer.register(parent.directory()::close));
        }
    }
}
