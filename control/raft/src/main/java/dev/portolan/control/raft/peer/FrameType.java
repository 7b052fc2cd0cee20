package dev.portolan.control.raft.peer;

import org.jspecify.annotations.Nullable;

/** The frame types of the peer protocol, with their wire codes. */
enum FrameType {
    REQUEST(1),
    REPLY(2),
    /** The request was valid but its handler failed. The payload holds the reason. */
    FAILURE(3),
    /**
     * The sender received a malformed frame and is closing the connection. The payload holds the
     * reason.
     */
    PROTOCOL_ERROR(4),
    /** A message that has no reply. */
    ONE_WAY(5),
    /** An empty frame that shows that an idle connection still works. */
    KEEP_ALIVE(6);

    private final int code;

    FrameType(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static @Nullable FrameType of(int code) {
        return switch (code) {
            case 1 -> REQUEST;
            case 2 -> REPLY;
            case 3 -> FAILURE;
            case 4 -> PROTOCOL_ERROR;
            case 5 -> ONE_WAY;
            case 6 -> KEEP_ALIVE;
            default -> null;
        };
    }
}
