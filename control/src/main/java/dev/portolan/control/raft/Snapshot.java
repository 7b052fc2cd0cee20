package dev.portolan.control.raft;

/**
 * A snapshot that replaces a prefix of the Raft log. Compared by identity.
 */
public final class Snapshot {
    private final Position last;
    private final Members members;
    private final byte[] state;

    /**
 * Creates a snapshot.
 * @param last the last entry that it covers
 * @param members the membership at that entry
 * @param state the state machine's snapshot data, which is not copied
 */
    public Snapshot(Position last, Members members, byte[] state) {
        this.last = last;
        this.members = members;
        this.state = state;
    }

    public Position last() {
        return last;
    }

    public Members members() {
        return members;
    }

    public byte[] state() {
        return state;
    }

    @Override
    public String toString() {
        return "snapshot@" + last.index() + "/" + last.term();
    }
}
