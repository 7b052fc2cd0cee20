package dev.portolan.control.journal;

import dev.portolan.control.disk.DirectoryLock;
import dev.portolan.control.disk.DiskFailure;
import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.disk.Folder;
import dev.portolan.control.disk.LostLog;
import dev.portolan.control.disk.Opened;
import dev.portolan.control.raft.BallotBox;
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
    static final String JOURNAL = "journal";

    /**
 * The subdirectory that the Atomix engine uses.
 */
    private static final String ATOMIX = "raft";

    private final Opened opened;
    private final Identity identity;
    private final BallotBox ballots;
    private final Journal journal;

    private NodeDirectory(Opened opened, Identity identity, BallotBox ballots, Journal journal) {
        this.opened = opened;
        this.identity = identity;
        this.ballots = ballots;
        this.journal = journal;
    }

    /**
 * Opens the directory, creating it if necessary.
 * @param random generates the disk ID of a new directory
 * @throws IllegalStateException if the directory is unusable, with the reason and the remedy
 */
    public static NodeDirectory open(
            Path path, String cluster, NodeName self, RandomGenerator random, FatalHandler fatal) {
        Opened opened = new Opened();
        try {
            return open(path.toAbsolutePath(), cluster, self, random, fatal, opened);
        } catch (IOException e) {
            opened.closeAfter(e);
            throw new IllegalStateException(refusal(path.toAbsolutePath(), e), e);
        } catch (RuntimeException e) {
            opened.closeAfter(e);
            throw e;
        }
    }

    private static NodeDirectory open(
            Path path,
            String cluster,
            NodeName self,
            RandomGenerator random,
            FatalHandler fatal,
            Opened opened)
            throws IOException {
        if (Files.exists(path) && !Files.isDirectory(path)) {
            throw new IllegalStateException(path + " is a file: --data-dir must be a directory");
        }
        Folder folder = Folder.at(path);
        if (!Files.isReadable(path) || !Files.isWritable(path)) {
            throw new AccessDeniedException(path.toString());
        }
        opened.add(DirectoryLock.of(path));
        boolean isNew = !folder.names().contains(JOURNAL);
        if (isNew) {
            refuseAtomix(path);
        }
        Identity identity = Identity.of(folder, isNew, cluster, self, random);
        Ballots ballots = Ballots.open(folder, isNew, new DiskFailure(folder, fatal));
        ExecutorService background =
                opened.add(
                        Executors.newSingleThreadExecutor(
                                Thread.ofVirtual().name("journal-files").factory()));
        Journal journal =
                opened.add(
                        Journal.open(
                                Folder.at(path.resolve(JOURNAL)),
                                identity.disk(),
                                Sizes.USUAL,
                                background,
                                fatal));
        if (ballots.term() < journal.last().term()) {
            throw LostLog.because(
                    "%s has term %d in its ballot file but term %d in its journal"
                            .formatted(path, ballots.term(), journal.last().term()));
        }
        Thread.ofVirtual().name("confirmed-record").start(journal.confirmed()::forceNowAndThen);
        return new NodeDirectory(opened, identity, ballots, journal);
    }

    private static void refuseAtomix(Path path) throws IOException {
        Path files = path.resolve(ATOMIX);
        if (!Files.isDirectory(files)) {
            return;
        }
        try (Stream<Path> all = Files.list(files)) {
            Optional<Path> found =
                    all.filter(file -> file.getFileName().toString().matches("control-.*\\.log"))
                            .findFirst();
            if (found.isPresent()) {
                throw new IllegalStateException(
                        found.get() + " was written by the Atomix engine, and this engine cannot read it: back up the control cluster with the version that wrote it, and restore it into empty directories");
            }
        }
    }

    private static String refusal(Path path, IOException cause) {
        return cause instanceof AccessDeniedException denied
                ? denied.getFile() + " is not readable and writable by this user: run portoland as the owner of " + path + ", or change its owner"
                : path + " cannot be opened (" + cause.getMessage() + "): check that the disk is healthy and has free space, or use another --data-dir";
    }

    /**
 * Returns the disk ID, which changes only if the directory is lost and recreated. Never 0.
 */
    public long disk() {
        return identity.disk();
    }

    public BallotBox ballots() {
        return ballots;
    }

    public Journal journal() {
        return journal;
    }

    /**
 * Closes the files and releases the lock. Unsynced entries may be lost.
 */
    @Override
    public void close() throws IOException {
        opened.close();
    }
}
