package dev.portolan.control.raft;

/**
 * An entry of the Raft log. The payload is not copied and must not be modified. Compared by
 * identity.
 */
public final class LogEntry {
    /** An upper bound on an entry's encoded size without its payload, on the wire or on disk. */
    public static final int OVERHEAD_BYTES = 32;

    /**
     * The entry type. The ordinals are part of the wire format, so do not reorder the constants.
     */
    public enum Kind {
        /** The empty entry that a leader appends at the start of its term. */
        NO_OP,
        /** A command for the state machine. */
        COMMAND,
        /** A new {@link RaftMembership}, effective as soon as the entry is appended. */
        CONF_CHANGE
    }

    private final LogPosition position;
    private final Kind kind;
    private final byte[] payload;

    public LogEntry(LogPosition position, Kind kind, byte[] payload) {
        this.position = position;
        this.kind = kind;
        this.payload = payload;
    }

    public LogPosition position() {
        return position;
    }

    public long index() {
        return position.index();
    }

    public long term() {
        return position.term();
    }

    public Kind kind() {
        return kind;
    }

    public byte[] payload() {
        return payload;
    }

    /** Returns the approximate encoded size. */
    public int sizeBytes() {
        return payload.length + OVERHEAD_BYTES;
    }

    @Override
    public String toString() {
        return kind + "@" + position.index() + "/" + position.term();
    }
}
