package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.HardStateStore;
import dev.portolan.control.raft.disk.CloseableStack;
import dev.portolan.control.raft.disk.DirectoryLock;
import dev.portolan.control.raft.disk.DiskFailureHandler;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.disk.LocalDisk;
import dev.portolan.control.raft.disk.LogCorruption;
import dev.portolan.model.control.NodeName;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A control node's data directory, locked for exclusive use.
 *
 * <pre>
 * identity   cluster name, node name and disk ID
 * ballot     current term and vote
 * journal/   log segments, snapshots, the last acknowledged index and the commit index
 * </pre>
 */
public final class NodeDirectory implements AutoCloseable {
    static final String JOURNAL_DIRECTORY = "journal";

    /** The subdirectory that the Atomix engine uses. */
    private static final String ATOMIX_DIRECTORY = "raft";

    private final CloseableStack resources;
    private final DiskIdentity identity;
    private final HardStateStore hardState;
    private final Journal journal;

    private NodeDirectory(
            CloseableStack resources,
            DiskIdentity identity,
            HardStateStore hardState,
            Journal journal) {
        this.resources = resources;
        this.identity = identity;
        this.hardState = hardState;
        this.journal = journal;
    }

    /**
     * Opens the directory, creating it if necessary.
     *
     * @param random generates the disk ID of a new directory
     * @throws IllegalStateException if the directory is unusable, with the reason and the remedy
     */
    public static NodeDirectory open(
            Path path,
            String cluster,
            NodeName self,
            RandomGenerator random,
            FatalHandler fatalHandler) {
        CloseableStack resources = new CloseableStack();
        try {
            return open(path.toAbsolutePath(), cluster, self, random, fatalHandler, resources);
        } catch (IOException e) {
            resources.closeOnFailure(e);
            throw new IllegalStateException(describeOpenFailure(path.toAbsolutePath(), e), e);
        } catch (RuntimeException e) {
            resources.closeOnFailure(e);
            throw e;
        }
    }

    private static NodeDirectory open(
            Path path,
            String cluster,
            NodeName self,
            RandomGenerator random,
            FatalHandler fatalHandler,
            CloseableStack resources)
            throws IOException {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new IllegalStateException(path + " is a file, not a data directory");
        }
        LocalDisk directory = LocalDisk.at(path);
        if (!Files.isReadable(path) || !Files.isWritable(path)) {
            throw new AccessDeniedException(path.toString());
        }
        resources.add(DirectoryLock.acquire(path));
        boolean isNew = !directory.listFiles().contains(JOURNAL_DIRECTORY);
        if (isNew) {
            rejectAtomixData(path);
        }
        DiskIdentity identity = DiskIdentity.readOrCreate(directory, isNew, cluster, self, random);
        HardStateFile hardState =
                HardStateFile.open(
                        directory, isNew, new DiskFailureHandler(directory, fatalHandler));
        ExecutorService background =
                resources.add(
                        Executors.newSingleThreadExecutor(
                                Thread.ofVirtual().name("journal-files").factory()));
        Journal journal =
                resources.add(
                        Journal.open(
                                LocalDisk.at(path.resolve(JOURNAL_DIRECTORY)),
                                identity.disk(),
                                JournalSizes.DEFAULT,
                                background,
                                fatalHandler));
        if (hardState.currentTerm() < journal.last().term()) {
            throw LogCorruption.exception(
                    "%s has term %d in its ballot file but term %d in its journal"
                            .formatted(path, hardState.currentTerm(), journal.last().term()));
        }
        Thread.ofVirtual().name("durable-index").start(journal.durableIndex()::syncPeriodically);
        return new NodeDirectory(resources, identity, hardState, journal);
    }

    private static void rejectAtomixData(Path path) throws IOException {
        Path atomixDirectory = path.resolve(ATOMIX_DIRECTORY);
        if (!Files.isDirectory(atomixDirectory)) {
            return;
        }
        try (Stream<Path> listing = Files.list(atomixDirectory)) {
            Optional<Path> segment =
                    listing.filter(file ->
                                    file.getFileName().toString().matches("control-.*\\.log"))
                            .findFirst();
            if (segment.isPresent()) {
                throw new IllegalStateException(
                        segment.get()
                                + " was written by the Atomix engine, and this engine cannot read"
                                + " it: back up the control cluster with the version that wrote it,"
                                + " and restore it into empty directories");
            }
        }
    }

    private static String describeOpenFailure(Path path, IOException cause) {
        return cause instanceof AccessDeniedException denied
                ? denied.getFile()
                        + " is not readable and writable by this user: run the node as the owner"
                        + " of "
                        + path
                        + ", or change its owner"
                : path
                        + " cannot be opened ("
                        + cause.getMessage()
                        + "): check that the disk is healthy and has free space, or use another"
                        + " data directory";
    }

    /** Returns the disk ID, which changes only if the directory is lost and recreated. Never 0. */
    public long diskId() {
        return identity.disk();
    }

    public HardStateStore hardState() {
        return hardState;
    }

    public Journal journal() {
        return journal;
    }

    /** Closes the files and releases the lock. Unsynced entries may be lost. */
    @Override
    public void close() throws IOException {
        resources.close();
    }
}
