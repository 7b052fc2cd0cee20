package dev.portolan.control.raft.peer;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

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

    /**
     * Returns the reason to refuse a peer's verified chain, if any. Open connections are checked
     * every second, so it must not block.
     */
    default Optional<String> refusal(List<X509Certificate> chain) {
        return Optional.empty();
    }

    /** Returns the same credentials with a further {@link #refusal}, which gets the peer's leaf. */
    default CredentialSource refusing(Function<X509Certificate, Optional<String>> check) {
        return new CredentialSource() {
            @Override
            public NodeCredentials current() throws IOException {
                return CredentialSource.this.current();
            }

            @Override
            public Optional<String> refusal(List<X509Certificate> chain) {
                return check.apply(chain.getFirst()).or(() -> CredentialSource.this.refusal(chain));
            }
        };
    }
}
