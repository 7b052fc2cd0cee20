package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.disk.DiskFailure;
import dev.portolan.control.disk.LostLog;
import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
import dev.portolan.control.raft.BallotBox;
import dev.portolan.model.control.NodeName;

import java.io.IOException;
import java.util.Optional;

/**
 * The file {@code ballot}, which stores Raft's {@code currentTerm} and {@code votedFor}. Not thread-safe.
 */
final class Ballots implements BallotBox {
    private static final int FORMAT = 1;

    private final SealedFile<Ballot> file;
    private final DiskFailure failure;
    private Ballot newest;

    private record Ballot(long term, Optional<NodeName> vote) {
        static final WireCodec<Ballot> CODEC =
                new WireCodec<>("ballot", Ballot::write, Ballot::read);

        private static void write(WireWriter out, Ballot ballot) {
            out.number(ballot.term);
            out.text(ballot.vote.map(NodeName::value).orElse(""));
        }

        private static Ballot read(WireReader in) {
            return new Ballot(
                    in.natural(),
                    Optional.of(in.text()).filter(name -> !name.isEmpty()).map(NodeName::new));
        }
    }

    private Ballots(SealedFile<Ballot> file, DiskFailure failure, Ballot newest) {
        this.file = file;
        this.failure = failure;
        this.newest = newest;
    }

    /**
 * Reads the file, or creates it for a new node.
 * @param isNew true if this node has never run
 * @throws IllegalStateException if the file is corrupt, or is missing although the node has run before
 */
    static Ballots open(Disk disk, boolean isNew, DiskFailure failure) throws IOException {
        SealedFile<Ballot> file =
                new SealedFile<>(disk, "ballot", "PTLNVOTE", FORMAT, Ballot.CODEC);
        if (!file.exists()) {
            if (!isNew) {
                throw LostLog.because(file + " is missing, so this node's term and vote are lost");
            }
            file.write(new Ballot(0, Optional.empty()));
        }
        try {
            return new Ballots(file, failure, file.read());
        } catch (DamagedException e) {
            throw LostLog.because(e.found());
        }
    }

    @Override
    public long term() {
        return newest.term();
    }

    @Override
    public Optional<NodeName> vote() {
        return newest.vote();
    }

    @Override
    public void record(long term, Optional<NodeName> vote) {
        failure.check();
        Ballot ballot = new Ballot(term, vote);
        try {
            file.write(ballot);
        } catch (IOException e) {
            throw failure.stop(file + " cannot be written", e);
        }
        newest = ballot;
    }
}
