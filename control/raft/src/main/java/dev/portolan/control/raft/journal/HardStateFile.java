package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.HardStateStore;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.disk.DiskFailureHandler;
import dev.portolan.control.raft.disk.LogCorruption;
import dev.portolan.control.raft.wire.WireCodec;
import dev.portolan.control.raft.wire.WireReader;
import dev.portolan.control.raft.wire.WireWriter;
import dev.portolan.model.control.NodeName;

import java.io.IOException;
import java.util.Optional;

/**
 * The file {@code ballot}, which stores Raft's {@code currentTerm} and {@code votedFor}. Not
 * thread-safe.
 */
final class HardStateFile implements HardStateStore {
    private static final int FORMAT = 1;

    private final ChecksummedFile<HardState> file;
    private final DiskFailureHandler failureHandler;
    private HardState current;

    private record HardState(long term, Optional<NodeName> vote) {
        static final WireCodec<HardState> CODEC =
                new WireCodec<>("ballot", HardState::write, HardState::read);

        private static void write(WireWriter out, HardState hardState) {
            out.writeLong(hardState.term);
            out.writeString(hardState.vote.map(NodeName::value).orElse(""));
        }

        private static HardState read(WireReader in) {
            return new HardState(
                    in.readNonNegativeLong(),
                    Optional.of(in.readString())
                            .filter(name -> !name.isEmpty())
                            .map(NodeName::new));
        }
    }

    private HardStateFile(
            ChecksummedFile<HardState> file, DiskFailureHandler failureHandler, HardState current) {
        this.file = file;
        this.failureHandler = failureHandler;
        this.current = current;
    }

    /**
     * Reads the file, or creates it for a new node.
     *
     * @param isNew true if this node has never run
     * @throws IllegalStateException if the file is corrupt, or is missing although the node has run
     *     before
     */
    static HardStateFile open(Disk disk, boolean isNew, DiskFailureHandler failureHandler)
            throws IOException {
        ChecksummedFile<HardState> file =
                new ChecksummedFile<>(disk, "ballot", "PTLNVOTE", FORMAT, HardState.CODEC);
        if (!file.exists()) {
            if (!isNew) {
                throw LogCorruption.exception(
                        file + " is missing, so this node's term and vote are lost");
            }
            file.write(new HardState(0, Optional.empty()));
        }
        try {
            return new HardStateFile(file, failureHandler, file.read());
        } catch (CorruptFileException e) {
            throw LogCorruption.exception(e.problem());
        }
    }

    @Override
    public long currentTerm() {
        return current.term();
    }

    @Override
    public Optional<NodeName> votedFor() {
        return current.vote();
    }

    @Override
    public void save(long term, Optional<NodeName> vote) {
        failureHandler.checkNotFailed();
        HardState hardState = new HardState(term, vote);
        try {
            file.write(hardState);
        } catch (IOException e) {
            throw failureHandler.stop(file + " cannot be written", e);
        }
        current = hardState;
    }
}
