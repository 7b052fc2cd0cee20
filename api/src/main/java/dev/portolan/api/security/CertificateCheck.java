package dev.portolan.api.security;

import java.security.cert.X509Certificate;
import java.util.Optional;

/** The check that a client certificate has not expired or been revoked since TLS verified it. */
@FunctionalInterface
public interface CertificateCheck {
    CertificateCheck NONE = (_, _) -> Optional.empty();

    /**
     * Returns the reason to refuse the certificate, if any. Runs on event loops, and must not
     * block.
     *
     * @param user the user whom it authenticates; empty for a node or an agent
     */
    Optional<String> refusal(X509Certificate certificate, Optional<String> user);
}
