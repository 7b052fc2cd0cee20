package dev.portolan.dns.wire;

/** A hook that appends a transaction signature (TSIG) to an encoded response. */
public interface MessageSigner {
    /** Returns the maximum size of the signature record. */
    int maxBytes();

    /**
     * Appends the signature record and increments ARCOUNT.
     *
     * @param message the encoded response, followed by {@link #maxBytes} free bytes
     * @param length the length of the unsigned response
     * @return the length of the signed response
     */
    int append(byte[] message, int length);

    /**
     * Returns the signer for the next message of a zone transfer.
     *
     * @param message the message that was just signed
     * @param length the length including the signature
     */
    MessageSigner forNextMessage(byte[] message, int length);
}
