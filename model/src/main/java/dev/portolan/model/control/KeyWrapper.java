package dev.portolan.model.control;

import java.io.IOException;

/** The port to a key management service that encrypts the key file. Thread-safe; calls block. */
public interface KeyWrapper {
    /** The start of every ciphertext, as Vault writes it. */
    String PREFIX = "vault:";

    /**
     * Returns the ciphertext of a key file.
     *
     * @throws IOException with a message for the operator
     */
    String wrap(String keys) throws IOException;

    /**
     * Reverses {@link #wrap}.
     *
     * @throws IOException with a message for the operator
     */
    String unwrap(String ciphertext) throws IOException;
}
