package dev.portolan.dns.wire;

/**
 * The raw bytes of a query that ends in a TSIG record (RFC 8945), retained to verify the signature.
 */
public final class SignedMessage {
    private final byte[] bytes;

    SignedMessage(byte[] bytes) {
        this.bytes = bytes;
    }

    public int length() {
        return bytes.length;
    }

    /** Returns a copy of the message. */
    public byte[] toWire() {
        return bytes.clone();
    }
}
