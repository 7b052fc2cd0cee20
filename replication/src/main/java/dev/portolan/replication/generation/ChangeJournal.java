package dev.portolan.replication.generation;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.replication.linux.FileSystemEvents;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.ProcessFiles;
import dev.portolan.replication.pages.NamespaceShares;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the paths that may have changed since a pre-copy began, so that the pause does not depend
 * on the number of other files. They are those that fanotify reports, those that the pre-copy is
 * unsure of, and those that the paused processes have open for writing or mapped: a write through a
 * mapping or Linux AIO causes no event until the file is closed.
 *
 * <p>Whenever that list may be incomplete, the result is the whole volume. Not thread-safe.
 */
final class ChangeJournal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeJournal.class);

    /** With more changed paths than fit in here, about 40,000, a full pass costs little more. */
    private static final long MAX_HEAP_BYTES = 8 << 20;

    private static final int MAX_OPEN_FILES = 1 << 16;
    private static final int FILTER_MASK = (1 << 20) - 1;

    private final Set<String> claims;
    private final NamespaceShares.Account heap;
    private final List<FileSystemEvents> watches = new ArrayList<>();
    private ChangedPaths changes;
    private boolean complete;

    /** Creates a journal that reports the whole volumes until it is started. */
    ChangeJournal(Set<String> claims, NamespaceShares.Account heap) {
        this.claims = claims;
        this.heap = heap;
        changes = ChangedPaths.all(claims);
    }

    /** Forgets all changes, and starts to record them. Call it before the pre-copy. */
    void restart(Map<String, Path> volumes) throws IOException {
        close();
        changes = new ChangedPaths();
        for (var volume : volumes.entrySet()) {
            try (Inode root = Inode.ofTrusted(volume.getValue())) {
                // A network file system does not report the writes of other machines.
                if (root.status().type() != FileType.DIRECTORY
                        || !ChangeStamps.areReliableOn(root.fileSystemType())) {
                    throw new IOException(root + " is not a directory of ext4, XFS or Btrfs");
                }
                watches.add(FileSystemEvents.watch(root));
            } catch (IOException e) {
                LOG.debug("event=change-journal-unavailable reason=\"{}\"", e.getMessage());
                changes.replace(EntryPath.root(volume.getKey()));
            }
        }
        complete = !watches.isEmpty();
    }

    /** Does before the pause what need not happen in it. */
    void catchUp(ScanResult preCopy) {
        collect(preCopy, preCopy.unsure(), Optional.of(List.of()));
    }

    /**
     * Returns the paths for the final pass. Call it in the pause, after {@link #catchUp}.
     *
     * @param writers see {@link WritePause.Paused#writers}
     */
    ChangedPaths finish(ScanResult preCopy, Optional<List<Long>> writers) {
        collect(preCopy, new BitSet(), writers);
        return changes;
    }

    private void collect(ScanResult preCopy, BitSet unsure, Optional<List<Long>> writers) {
        if (!complete) {
            return;
        }
        try {
            long heapBytes = changes.heapBytes();
            addPaths(
                    preCopy,
                    unsure,
                    changedInodes(
                            writers.orElseThrow(
                                    () -> new IOException("the writers are not known"))));
            heap.take(changes.heapBytes() - heapBytes);
        } catch (IOException e) {
            LOG.debug("event=change-journal-incomplete reason=\"{}\"", e.getMessage());
            complete = false;
            changes = ChangedPaths.all(claims);
        }
    }

    /**
     * Returns the changed names by the inode number modulo 2^32. A number that another inode shares
     * only costs a needless visit.
     */
    private SetMultimap<Integer, String> changedInodes(List<Long> writers) throws IOException {
        SetMultimap<Integer, String> changed = HashMultimap.create();
        // The open files come first: one that is closed meanwhile then has its event.
        for (long writer : writers) {
            ProcessFiles.writableInodes(writer).forEach(inode -> changed.put(inode.intValue(), ""));
            if (changed.size() > MAX_OPEN_FILES) {
                throw new IOException("the writers have too many open files");
            }
        }
        for (FileSystemEvents watch : watches) {
            watch.drain().forEach(change -> changed.put((int) change.inode(), change.name()));
        }
        return changed;
    }

    /** An inode that the pre-copy has not seen needs no path: a name above it has changed. */
    private void addPaths(ScanResult preCopy, BitSet unsure, SetMultimap<Integer, String> changed)
            throws IOException {
        ChangeStamps stamps = preCopy.stamps();
        // The filter keeps the search at about a nanosecond for each unchanged file.
        var filter = new BitSet();
        changed.keySet().forEach(inode -> filter.set(inode & FILTER_MASK));
        try (ManifestReader entries = preCopy.open()) {
            for (int ordinal = 0; ordinal < stamps.limit(); ordinal++) {
                int inode = stamps.inode(ordinal);
                if (unsure.get(ordinal)
                        || (filter.get(inode & FILTER_MASK) && changed.containsKey(inode))) {
                    EntryPath path = entries.advanceTo(ordinal).withSegment(0);
                    changes.touch(path);
                    for (String name : changed.get(inode)) {
                        if (!name.isEmpty()
                                && entries.entry().content() instanceof ManifestEntry.Directory) {
                            changes.replace(path.child(name));
                            checkSize();
                        }
                    }
                    checkSize();
                }
            }
        }
    }

    private void checkSize() throws IOException {
        if (changes.heapBytes() > MAX_HEAP_BYTES) {
            throw new IOException("too many paths have changed");
        }
    }

    @Override
    public void close() throws IOException {
        while (!watches.isEmpty()) {
            watches.removeLast().close();
        }
    }
}
