package dev.portolan.control.engines.atomix;

import com.google.common.hash.Hashing;

import dev.portolan.control.raft.disk.DataDirectories;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.model.control.Term;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * The state on which the log of a restored cluster starts. Atomix cannot add nodes, so every node
 * restores the same backup into the file {@code initial-state}: a term, followed by the serialized
 * state.
 *
 * <p>Each leader names its session after the file's digest. A node with another file, or none,
 * stops before it applies a command.
 */
public final class AtomixInitialState {
    private static final String FILE_NAME = "initial-state";
    private static final String DIGEST_SEPARATOR = "/";

    private final Path file;
    private final long term;

    /** Empty if the cluster was not restored. */
    private final String digest;

    private AtomixInitialState(Path file, long term, String digest) {
        this.file = file;
        this.term = term;
        this.digest = digest;
    }

    /** Writes the file durably into a new node's directory. Needs no class of Atomix. */
    public static void write(Path directory, Term term, byte[] state) throws IOException {
        DataDirectories.createOwnerOnly(directory);
        Files.write(
                directory.resolve(FILE_NAME),
                ByteBuffer.allocate(Long.BYTES + state.length)
                        .putLong(term.value())
                        .put(state)
                        .array(),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.SYNC);
        DataDirectories.sync(directory);
    }

    static AtomixInitialState read(Path directory) throws IOException {
        Path file = directory.resolve(FILE_NAME);
        if (Files.notExists(file)) {
            return new AtomixInitialState(file, 0, "");
        }
        byte[] bytes = Files.readAllBytes(file);
        return new AtomixInitialState(
                file,
                ByteBuffer.wrap(bytes).getLong(),
                Hashing.sha256().hashBytes(bytes).toString());
    }

    boolean exists() {
        return !digest.isEmpty();
    }

    /** Returns the lowest term of the log, which fences the leaders of the old cluster. */
    long term() {
        return term;
    }

    String sessionName(long leaderTerm) {
        return "term-" + leaderTerm + (exists() ? DIGEST_SEPARATOR + digest : "");
    }

    /**
     * Throws {@link IllegalStateException} unless the session's leader started on the same state.
     */
    void requireSameAs(String sessionName) {
        String[] parts = sessionName.split(DIGEST_SEPARATOR, 2);
        if (!digest.equals(parts.length == 2 ? parts[1] : "")) {
            throw new IllegalStateException(
                    "this node and the leader did not start from the same "
                            + file
                            + ": stop all nodes, move their state away, and restore the same backup"
                            + " on each");
        }
    }

    void loadInto(StateMachine state) {
        try {
            byte[] bytes = Files.readAllBytes(file);
            var _ =
                    state.restore(
                            LogIndex.NONE, Arrays.copyOfRange(bytes, Long.BYTES, bytes.length));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
