package dev.portolan.control.raft.peer;

/**
 * One kind of message between nodes. Its size limits are enforced before memory is allocated for a
 * payload.
 *
 * @param code the wire code, 1 to 127
 * @param name a name for logs and errors
 * @param maxRequestBytes the payload limit of a request or one-way message
 * @param maxReplyBytes the payload limit of a reply
 */
public record MessageKind(int code, String name, int maxRequestBytes, int maxReplyBytes) {
    public MessageKind {
        if (code < 1 || code > Byte.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a message kind's code must be 1 to 127, not " + code);
        }
        if (maxRequestBytes > FrameHeader.MAX_PAYLOAD_BYTES
                || maxReplyBytes > FrameHeader.MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    name
                            + " exceeds the frame limit of "
                            + FrameHeader.MAX_PAYLOAD_BYTES
                            + " bytes");
        }
    }
}
