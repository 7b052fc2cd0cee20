package dev.portolan.daemon.node;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.control.raft.peer.CredentialSource;
import dev.portolan.control.raft.peer.NodeCredentials;
import dev.portolan.control.raft.peer.PeerIdentity;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

/**
 * The TLS credentials that a node presents to its Raft peers. The node issues them itself with the
 * federation's certificate authority and renews them daily and after a rotation. The private key is
 * never written to disk. Thread-safe.
 */
public final class RenewingNodeCredentials implements CredentialSource {
    private static final Duration RENEWAL_INTERVAL = Duration.ofDays(1);

    private final CertificateAuthority authority;
    private final PeerIdentity identity;
    private final InstantSource clock;
    // guarded by this
    private @Nullable NodeCredentials credentials;
    private Instant issuedAt = Instant.EPOCH;
    private String trustedPem = "";

    /**
     * Creates a source that issues the first certificate on demand.
     *
     * @param authority the certificate authority that all control nodes share
     * @param identity this node's identity
     */
    public RenewingNodeCredentials(
            CertificateAuthority authority, PeerIdentity identity, InstantSource clock) {
        this.authority = authority;
        this.identity = identity;
        this.clock = clock;
    }

    @Override
    public synchronized NodeCredentials current() {
        Instant now = clock.instant();
        NodeCredentials cached = credentials;
        String authorities = authority.certificatePem();
        // After the clock has gone back, the certificate is not valid yet.
        if (cached != null
                && authorities.equals(trustedPem)
                && !now.isBefore(issuedAt)
                && now.isBefore(issuedAt.plus(RENEWAL_INTERVAL))) {
            return cached;
        }
        IssuedCertificate certificate = authority.issueNode(identity.uri());
        NodeCredentials renewed =
                NodeCredentials.parse(
                        certificate.certificatePem(), certificate.privateKeyPem(), authorities);
        trustedPem = authorities;
        credentials = renewed;
        issuedAt = now;
        return renewed;
    }

    @Override
    public Optional<String> refusal(List<X509Certificate> chain) {
        return authority.refusal(chain);
    }
}
