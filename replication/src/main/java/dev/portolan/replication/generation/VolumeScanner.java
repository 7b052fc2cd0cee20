package dev.portolan.replication.generation;

import dev.portolan.replication.generation.ManifestEntry.Data;
import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.linux.OpenFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One pass over a group's live volumes, which writes a manifest. It reads only the files whose
 * {@link ChangeStamps} differ from those of the previous pass.
 *
 * <p>The content is hostile and may change meanwhile. An entry is pinned by a descriptor before its
 * type is checked, so a name that is swapped for a symlink, a FIFO or a device leads nowhere.
 * Entries that vanish are left out. Not thread-safe.
 */
final class VolumeScanner {
    /** This name at a volume's root belongs to the file system. It is neither saved nor deleted. */
    static final String LOST_AND_FOUND = "lost+found";

    private static final int EXT4 = 0xef53;
    private static final int XFS = 0x58465342;
    private static final int BTRFS = 0x9123683e;

    /** The heap that a remembered hard link target takes beyond its path. */
    private static final int LINK_OVERHEAD_BYTES = 192;

    private record InodeId(long fileSystem, long inode) {}

    private final FileDigester digester;
    private final ManifestReader previous;
    private final ChangeStamps previousStamps;
    private final ManifestWriter manifest;
    private final BusyFiles busy;

    /** Present only in the final pass, during which the writers are paused. */
    private final @Nullable FileClones clones;

    private final ChangeStamps stamps = new ChangeStamps();
    private final Map<InodeId, EntryPath> firstLinks = new HashMap<>();
    private long nameHeapBytes;
    private int ordinal;
    private boolean stampsAreReliable;
    private boolean mayClone;
    private boolean cloningWorks;

    VolumeScanner(
            FileDigester digester,
            ManifestReader previous,
            ChangeStamps previousStamps,
            ManifestWriter manifest,
            BusyFiles busy,
            @Nullable FileClones clones) {
        this.digester = digester;
        this.previous = previous;
        this.previousStamps = previousStamps;
        this.manifest = manifest;
        this.busy = busy;
        this.clones = clones;
    }

    /** Writes the entries of the volumes, by claim name, and returns their stamps. Call it once. */
    ChangeStamps scan(Map<String, Path> volumes) throws IOException {
        for (var volume : new TreeMap<>(volumes).entrySet()) {
            try (Inode root = Inode.ofTrusted(volume.getValue())) {
                scanVolume(EntryPath.root(volume.getKey()), root);
            }
        }
        return stamps;
    }

    private void scanVolume(EntryPath path, Inode root) throws IOException {
        FileStatus status = root.status();
        if (status.type() == FileType.BLOCK_DEVICE) {
            try (OpenFile device = root.openForReading()) {
                manifest.checkRoomFor(device.sizeBytes());
                PageDigests pages =
                        digester.read(device, device.sizeBytes(), false, previousPages(path));
                write(
                        new ManifestEntry(
                                path, FileMetadata.none(status.type()), new Data(pages, false)));
            }
            return;
        }
        int fileSystem = root.fileSystemType();
        mayClone = fileSystem == XFS || fileSystem == BTRFS;
        stampsAreReliable = mayClone || fileSystem == EXT4;
        cloningWorks = false;
        firstLinks.clear();
        nameHeapBytes = 0;
        scanDirectory(path, root, status);
    }

    private void scanDirectory(EntryPath path, Inode inode, FileStatus status) throws IOException {
        try (OpenDirectory directory = inode.openDirectory()) {
            write(
                    new ManifestEntry(
                            path, FileMetadata.read(inode, status), new ManifestEntry.Directory()));
            List<String> names =
                    directory.list(GenerationLimits.MAX_NAME_HEAP_BYTES - nameHeapBytes);
            long listBytes =
                    names.stream()
                            .mapToLong(name -> name.length() + OpenDirectory.NAME_OVERHEAD_BYTES)
                            .sum();
            nameHeapBytes += listBytes;
            String last = "";
            for (String name : names) {
                if (!name.equals(last) && !(path.depth() == 0 && name.equals(LOST_AND_FOUND))) {
                    scanEntry(directory, path.child(name));
                }
                last = name;
            }
            nameHeapBytes -= listBytes;
        }
    }

    private void scanEntry(OpenDirectory parent, EntryPath path) throws IOException {
        FileStatus status = parent.status(path.name());
        if (status == null) {
            return;
        }
        EntryPath first =
                status.linkCount() > 1
                        ? firstLinks.get(new InodeId(status.fileSystem(), status.inode()))
                        : null;
        if (first != null) {
            write(
                    new ManifestEntry(
                            path,
                            FileMetadata.none(status.type()),
                            new ManifestEntry.HardLink(first)));
        } else if (previous.advanceTo(path) && previousStamps.matches(previous.ordinal(), status)) {
            manifest.copy(previous);
            stamps.record(ordinal++, status);
            rememberLink(path, status);
        } else {
            long fileClockNanos = FileStatus.fileClockNanos();
            try (Inode inode = parent.find(path.name())) {
                if (inode != null) {
                    readEntry(parent, path, inode, fileClockNanos);
                }
            }
        }
    }

    private void readEntry(OpenDirectory parent, EntryPath path, Inode inode, long fileClockNanos)
            throws IOException {
        FileStatus status = inode.status();
        if (status.isMountPoint()) {
            throw new IOException(
                    path + " is a mount point; a protected volume must not contain one");
        }
        if (status.type() == FileType.DIRECTORY) {
            scanDirectory(path, inode, status);
            return;
        }
        // The pause does not wait for writeback, so a file that it reads gets no stamp.
        boolean stamped =
                clones == null
                        && stampsAreReliable
                        && ChangeStamps.isSettled(status, fileClockNanos);
        if (stamped) {
            stamps.record(ordinal, status);
        }
        FileMetadata metadata = FileMetadata.read(inode, status);
        if (status.type() == FileType.REGULAR) {
            try (OpenFile file = inode.openForReading()) {
                if (stamped) {
                    // The first call takes the inode's lock. ChangeStamps gives the reasons.
                    file.nextData(0);
                    file.writeBack();
                }
                if (!stamped && clones == null && willBeCloned(parent, file, status)) {
                    // The final pass replaces this entry.
                    busy.add(inode.openForReading());
                    write(new ManifestEntry(path, metadata, new Data(previousPages(path), false)));
                } else {
                    readFile(parent, path, metadata, file, status);
                }
            }
        } else if (status.type() == FileType.SYMLINK) {
            write(new ManifestEntry(path, metadata, new ManifestEntry.Symlink(inode.readLink())));
        } else {
            write(new ManifestEntry(path, metadata, new ManifestEntry.Node(status.deviceNumber())));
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
        PageDigests before = previousPages(path);
        OpenFile clone =
                (clones != null && isWorthCloning(status)) ? clones.tryClone(parent, file) : null;
        if (clones != null && clone != null) {
            clones.defer(new FileClones.Pending(clone, sizeBytes, sparse, ordinal, before));
            write(new ManifestEntry(path, metadata, new Data(PageDigests.EMPTY, sparse)));
        } else {
            write(
                    new ManifestEntry(
                            path,
                            metadata,
                            new Data(digester.read(file, sizeBytes, sparse, before), sparse)));
        }
    }

    /** Returns true if the pre-copy can leave a busy file to the final pass. */
    private boolean willBeCloned(OpenDirectory parent, OpenFile file, FileStatus status)
            throws IOException {
        if (!isWorthCloning(status) || busy.isFull()) {
            return false;
        }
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

    private PageDigests previousPages(EntryPath path) throws IOException {
        return previous.advanceTo(path) ? previous.pages() : PageDigests.EMPTY;
    }

    private void rememberLink(EntryPath path, FileStatus status) throws IOException {
        if (status.linkCount() > 1) {
            firstLinks.put(new InodeId(status.fileSystem(), status.inode()), path);
            nameHeapBytes += LINK_OVERHEAD_BYTES + path.encoded().length();
            if (nameHeapBytes > GenerationLimits.MAX_NAME_HEAP_BYTES) {
                throw new IOException("the volume has too many hard links for the agent's memory");
            }
        }
    }

    private void write(ManifestEntry entry) throws IOException {
        ordinal++;
        manifest.write(entry);
    }
}
