package dev.portolan.control.engines.atomix;

import dev.portolan.control.raft.disk.DataDirectories;

import io.atomix.protocols.raft.partition.impl.RaftNamespaces;
import io.atomix.protocols.raft.storage.RaftStorage;
import io.atomix.protocols.raft.storage.log.RaftLogWriter;
import io.atomix.storage.StorageLevel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Configures Atomix's journal storage and adapts its writer to {@link FsyncGuard}. */
record AtomixJournal(RaftLogWriter writer, DirectorySyncer directorySyncer)
        implements FsyncGuard.SyncableJournal {
    /**
     * The fraction of free disk space below which Atomix compacts continuously. Set low enough to
     * disable that.
     */
    private static final double COMPACT_BELOW_FREE_DISK = 0.000_001;

    /** Returns the storage configuration, durably creating the directory if it is missing. */
    static RaftStorage storage(Path directory, int segmentBytes) throws IOException {
        Files.createDirectories(directory);
        DataDirectories.sync(directory.toAbsolutePath().getParent());
        return RaftStorage.builder()
                .withPrefix("control")
                .withDirectory(directory.toFile())
                .withStorageLevel(StorageLevel.DISK)
                .withNamespace(RaftNamespaces.RAFT_STORAGE)
                .withMaxSegmentSize(segmentBytes)
                .withMaxEntrySize(AtomixOptions.MAX_ENTRY_BYTES)
                .withDynamicCompaction(false)
                .withFreeDiskBuffer(COMPACT_BELOW_FREE_DISK)
                .withFlushOnCommit(true)
                .build();
    }

    @Override
    public long lastIndex() {
        return writer.getLastIndex();
    }

    /** Syncs the segments and their directory; Atomix itself syncs only the segments. */
    @Override
    public void force() {
        writer.flush();
        try {
            directorySyncer.syncIfChanged();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
