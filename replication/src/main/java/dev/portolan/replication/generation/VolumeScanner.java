package dev.portolan.replication.generation;

import dev.portolan.replication.generation.ManifestEntry.Data;
import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileSystemMagic;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;
import dev.portolan.replication.pages.NamespaceShares;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One pass over a group's live volumes, which writes a manifest of the {@link ChangedPaths}. It
 * reads only the files whose {@link ChangeStamps} differ from those of the previous pass.
 *
 * <p>The content is hostile and may change meanwhile. An entry is pinned by a descriptor before its
 * type is checked, so a name that is swapped for a symlink, a FIFO or a device leads nowhere.
 * Entries that vanish are left out. Not thread-safe.
 */
final class VolumeScanner {
    /** This name at a volume's root belongs to the file system. It is neither saved nor deleted. */
    static final String LOST_AND_FOUND = "lost+found";

    private record InodeId(long fileSystem, long inode) {}

    /** The collaborators that all passes of one snapshot share. */
    record Tools(
            FileDigester digester,
            BusyFiles busy,
            FileClones clones,
            NamespaceShares.Account heap) {}

    private final FileDigester digester;
    private final BusyFiles busy;
    private final FileClones clones;
    private final NamespaceShares.Account heap;
    private final ManifestReader previous;
    private final ChangeStamps previousStamps;
    private final ManifestWriter manifest;
    private final ChangedPaths changes;

    /** True in the final pass, during which the writers are paused. */
    private final boolean paused;

    private final ChangeStamps stamps;
    private final BitSet unsure = new BitSet();
    private final Map<InodeId, EntryPath> firstLinks = new HashMap<>();
    private boolean stampsAreReliable;
    private boolean mayClone;
    private boolean cloningWorks;

    VolumeScanner(
            Tools tools,
            ManifestReader previous,
            ChangeStamps previousStamps,
            ManifestWriter manifest,
            ChangedPaths changes,
            boolean paused) {
        digester = tools.digester();
        busy = tools.busy();
        clones = tools.clones();
        heap = tools.heap();
        this.previous = previous;
        this.previousStamps = previousStamps;
        this.manifest = manifest;
        this.changes = changes;
        this.paused = paused;
        stamps = new ChangeStamps(heap);
    }

    /**
     * Writes the entries of the volumes, by claim name. A touched path that has changed becomes a
     * replaced one. Call it once.
     */
    ScanResult scan(Map<String, Path> volumes, Path manifestFile) throws IOException {
        for (var volume : new TreeMap<>(volumes).entrySet()) {
            try (Inode root = Inode.ofTrusted(volume.getValue())) {
                scanVolume(EntryPath.root(volume.getKey()), root);
            }
        }
        return new ScanResult(Optional.of(manifestFile), manifest.checkpoints(), stamps, unsure);
    }

    private void scanVolume(EntryPath path, Inode root) throws IOException {
        FileStatus status = root.status();
        if (status.type() == FileType.BLOCK_DEVICE) {
            try (OpenFile device = root.openForReading()) {
                digester.read(
                        new FileDigester.Source(
                                path,
                                FileMetadata.none(status.type()),
                                device,
                                device.sizeBytes(),
                                false),
                        null,
                        previous,
                        manifest);
            }
            return;
        }
        int fileSystem = root.fileSystemType();
        stampsAreReliable = ChangeStamps.areReliableOn(fileSystem);
        mayClone = stampsAreReliable && fileSystem != FileSystemMagic.EXT4;
        cloningWorks = false;
        firstLinks.clear();
        scanDirectory(path, root, status, changes.isReplaced(path));
    }

    /**
     * @param whole true if the directory or one above it is replaced
     */
    private void scanDirectory(EntryPath path, Inode inode, FileStatus status, boolean whole)
            throws IOException {
        try (OpenDirectory directory = inode.openDirectory()) {
            stamps.record(manifest.nextOrdinal(), status, /* stamped= */ false);
            manifest.write(
                    new ManifestEntry(
                            path, FileMetadata.read(inode, status), new ManifestEntry.Directory()));
            List<String> names = whole ? directory.list(heap::take) : changes.namesIn(path);
            String last = "";
            for (String name : names) {
                if (!name.equals(last) && !(path.depth() == 0 && name.equals(LOST_AND_FOUND))) {
                    EntryPath child = path.child(name);
                    scanEntry(directory, child, whole || changes.isReplaced(child));
                }
                last = name;
            }
            if (whole) {
                heap.release(
                        names.stream()
                                .mapToLong(
                                        name -> name.length() + OpenDirectory.NAME_OVERHEAD_BYTES)
                                .sum());
            }
        }
    }

    private void scanEntry(OpenDirectory parent, EntryPath path, boolean whole) throws IOException {
        FileStatus status = parent.status(path.name());
        if (status == null) {
            noteChange(path, whole);
            return;
        }
        EntryPath first =
                status.linkCount() > 1
                        ? firstLinks.get(new InodeId(status.fileSystem(), status.inode()))
                        : null;
        if (first != null) {
            noteChange(path, whole);
            record(status, /* stamped= */ false);
            manifest.write(
                    new ManifestEntry(
                            path,
                            FileMetadata.none(status.type()),
                            new ManifestEntry.HardLink(first)));
        } else if (previous.advanceTo(path)
                && previousStamps.matches(previous.ordinal(), status)
                && !clones.isFullReadDue(path)) {
            if (whole) {
                record(status, /* stamped= */ true);
                copyPrevious(path);
            }
            rememberLink(path, status);
        } else {
            scanChanged(parent, path, whole);
        }
    }

    private void scanChanged(OpenDirectory parent, EntryPath path, boolean whole)
            throws IOException {
        long fileClockNanos = FileStatus.fileClockNanos();
        try (Inode inode = parent.find(path.name())) {
            if (inode == null) {
                noteChange(path, whole);
                return;
            }
            FileStatus status = inode.status();
            if (status.isMountPoint()) {
                throw new IOException(
                        path + " is a mount point; a protected volume must not contain one");
            }
            if (status.type() == FileType.DIRECTORY) {
                scanDirectory(path, inode, status, whole);
            } else {
                noteChange(path, whole);
                // The pause does not wait for writeback, so a file that it reads gets no stamp.
                readEntry(
                        parent,
                        path,
                        inode,
                        status,
                        !paused
                                && stampsAreReliable
                                && ChangeStamps.isSettled(status, fileClockNanos));
            }
        }
    }

    private void noteChange(EntryPath path, boolean whole) {
        if (!whole) {
            changes.replace(path);
        }
    }

    private void readEntry(
            OpenDirectory parent, EntryPath path, Inode inode, FileStatus status, boolean stamped)
            throws IOException {
        record(status, stamped);
        FileMetadata metadata = FileMetadata.read(inode, status);
        if (status.type() == FileType.REGULAR) {
            try (OpenFile file = inode.openForReading()) {
                if (stamped) {
                    // The first call takes the inode's lock. ChangeStamps gives the reasons.
                    file.nextData(0);
                    file.writeBack();
                }
                if (!stamped && !paused && willBeCloned(parent, path, file, status)) {
                    // The final pass replaces these entries, and compares the file with their
                    // pages.
                    busy.add(inode.openForReading());
                    if (previous.advanceTo(path) && previous.entry().content() instanceof Data) {
                        copyPrevious(path);
                    } else {
                        manifest.write(
                                ManifestEntry.ofSegment(path, metadata, PageDigests.EMPTY, false));
                    }
                } else {
                    readFile(parent, path, metadata, file, status);
                }
            }
        } else if (status.type() == FileType.SYMLINK) {
            manifest.write(
                    new ManifestEntry(path, metadata, new ManifestEntry.Symlink(inode.readLink())));
        } else {
            manifest.write(
                    new ManifestEntry(
                            path, metadata, new ManifestEntry.Node(status.deviceNumber())));
        }
        rememberLink(path, status);
    }

    private void readFile(
            OpenDirectory parent,
            EntryPath path,
            FileMetadata metadata,
            OpenFile file,
            FileStatus status)
            throws IOException {
        long sizeBytes = status.sizeBytes();
        manifest.checkRoomFor(Math.min(sizeBytes, status.allocatedBytes()));
        boolean sparse = status.allocatedBytes() < sizeBytes;
        var source = new FileDigester.Source(path, metadata, file, sizeBytes, sparse);
        if (!isWorthCloning(status) || !clones.tryClone(parent, source, paused)) {
            digester.read(source, null, previous, manifest);
        } else if (paused) {
            manifest.write(ManifestEntry.ofSegment(path, metadata, PageDigests.EMPTY, sparse));
        } else {
            clones.complete(path, previous, manifest);
        }
    }

    /** Returns true if the pre-copy can leave a busy file to the final pass. */
    private boolean willBeCloned(
            OpenDirectory parent, EntryPath path, OpenFile file, FileStatus status)
            throws IOException {
        if (!isWorthCloning(status) || busy.isFull()) {
            return false;
        }
        cloningWorks |= clones.hasKept(path);
        if (!cloningWorks) {
            // The trial blocks the writers of the file while it has dirty pages to write.
            file.writeBack();
            try (OpenFile trial = parent.cloneAnonymously(file)) {
                cloningWorks = trial != null;
                mayClone = cloningWorks;
            }
        }

        return cloningWorks;
    }

    private boolean isWorthCloning(FileStatus status) {
        return mayClone && status.sizeBytes() >= FileClones.MIN_FILE_BYTES;
    }

    /**
     * Copies the entry at which the previous manifest stands, with the further segments of its
     * file.
     */
    private void copyPrevious(EntryPath path) throws IOException {
        do {
            manifest.copy(previous);
        } while (previous.next() && path.contains(previous.path()));
    }

    /** Records the entry that is written next, which is not a directory. */
    private void record(FileStatus status, boolean stamped) throws IOException {
        stamps.record(manifest.nextOrdinal(), status, stamped);
        unsure.set(manifest.nextOrdinal(), !stamped || status.linkCount() > 1);
    }

    private void rememberLink(EntryPath path, FileStatus status) throws IOException {
        if (status.linkCount() > 1) {
            heap.take(path.heapBytes());
            firstLinks.put(new InodeId(status.fileSystem(), status.inode()), path);
        }
    }
}
