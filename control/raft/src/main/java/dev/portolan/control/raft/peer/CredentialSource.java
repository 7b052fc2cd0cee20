package dev.portolan.control.raft.peer;

import java.io.IOException;

/**
 * A supplier of this node's TLS credentials. It is called for every connection, so a renewed
 * certificate needs no restart. Implementations must be thread-safe.
 */
@FunctionalInterface
public interface CredentialSource {
    /**
     * Returns the current credentials.
     *
     * @throws IOException if a file is unusable, with its name and the reason
     */
    NodeCredentials current() throws IOException;
}
