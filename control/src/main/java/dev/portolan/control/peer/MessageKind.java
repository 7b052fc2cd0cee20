package dev.portolan.control.peer;

/**
 * One kind of message between nodes. Its size limits are enforced before memory is allocated for a payload.
 * @param code the wire code, 1 to 127
 * @param name a name for logs and errors
 * @param largestRequest the payload limit of a request or one-way message
 * @param largestReply the payload limit of a reply
 */
public record MessageKind(int code, String name, int largestRequest, int largestReply) {
    public MessageKind {
        if (code < 1 || code > Byte.MAX_VALUE) {
            throw new IllegalArgumentException("a message kind's code must be 1 to 127, not " + code);
        }
        if (largestRequest > FrameHeader.LARGEST_PAYLOAD
                || largestReply > FrameHeader.LARGEST_PAYLOAD) {
            throw new IllegalArgumentException(
                    name + " exceeds the frame limit of " + FrameHeader.LARGEST_PAYLOAD + " bytes");
        }
    }
}
