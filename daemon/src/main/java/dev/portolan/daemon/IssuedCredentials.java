package dev.portolan.daemon;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.control.peer.CredentialSource;
import dev.portolan.control.peer.NodeCredentials;
import dev.portolan.control.peer.PeerIdentity;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * The TLS credentials that a node presents to its Raft peers. The node issues them itself with the federation's certificate authority and renews them daily. The private key is never written to disk. Thread-safe.
 */
public final class IssuedCredentials implements CredentialSource {
    private static final Duration USED_FOR = Duration.ofDays(1);

    private final CertificateAuthority authority;
    private final PeerIdentity identity;
    private final InstantSource clock;
    // guarded by this
    private @Nullable NodeCredentials issued;
    private Instant since = Instant.EPOCH;

    /**
 * Creates a source that issues the first certificate on demand.
 * @param authority the certificate authority that all control nodes share
 * @param identity this node's identity
 */
    public IssuedCredentials(
            CertificateAuthority authority, PeerIdentity identity, InstantSource clock) {
        this.authority = authority;
        this.identity = identity;
        this.clock = clock;
    }

    @Override
    public synchronized NodeCredentials current() {
        Instant now = clock.instant();
        NodeCredentials known = issued;
        if (known != null && now.isBefore(since.plus(USED_FOR))) {
            return known;
        }
        IssuedCertificate fresh = authority.issueNode(identity.uri());
        NodeCredentials made =
                NodeCredentials.parse(
                        fresh.certificatePem(), fresh.privateKeyPem(), authority.certificatePem());
        issued = made;
        since = now;
        return made;
    }
}
