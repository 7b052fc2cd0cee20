package dev.portolan.control.raft;

/** A snapshot that replaces a prefix of the Raft log. Compared by identity. */
public final class RaftSnapshot {
    private final LogPosition lastIncluded;
    private final RaftMembership membership;
    private final byte[] data;

    /**
     * Creates a snapshot.
     *
     * @param lastIncluded the last entry that it covers
     * @param membership the membership at that entry
     * @param data the state machine's snapshot data, which is not copied
     */
    public RaftSnapshot(LogPosition lastIncluded, RaftMembership membership, byte[] data) {
        this.lastIncluded = lastIncluded;
        this.membership = membership;
        this.data = data;
    }

    public LogPosition lastIncluded() {
        return lastIncluded;
    }

    public RaftMembership membership() {
        return membership;
    }

    public byte[] data() {
        return data;
    }

    @Override
    public String toString() {
        return "snapshot@" + lastIncluded.index() + "/" + lastIncluded.term();
    }
}
