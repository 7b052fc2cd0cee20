package dev.portolan.api.security;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** The check that a client certificate has not expired or been revoked since TLS verified it. */
@FunctionalInterface
public interface CertificateCheck {
    CertificateCheck NONE = (_, _) -> Optional.empty();

    /**
     * Returns the reason to refuse a chain, whose leaf is first, if any. Runs on event loops, and
     * must not block.
     *
     * @param user the user whom it authenticates; empty for a node or an agent
     */
    Optional<String> refusal(List<X509Certificate> chain, Optional<String> user);
}
