package dev.portolan.replication.mover;

import dev.portolan.members.CertificateIssuer;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;
import dev.portolan.model.net.TlsIdentity;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The certificate authority of a federation's volume agents. Issues the certificates that {@link
 * PeerTls} uses. They are valid as long as the authority, ten years, because an expired one would
 * stop lease renewals and with them the applications. See {@link Revocations}. Thread-safe.
 */
public final class PeerAuthority {
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /** Certificates are backdated by this amount, for members whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    private final TlsIdentity identity;

    private PeerAuthority(TlsIdentity identity) {
        this.identity = identity;
    }

    /** Creates a self-signed authority with a new key. */
    public static PeerAuthority create(Instant now) {
        return new PeerAuthority(
                new CertificateIssuer(now.minus(CLOCK_SKEW), now.plus(VALIDITY))
                        .createAuthority("Portolan volume agents"));
    }

    /**
     * Loads an authority from its {@link #certificatePem} and {@link #keyPem}.
     *
     * @throws PemException if a text is unusable, or the two do not match
     */
    public static PeerAuthority fromPem(String certificate, String key) {
        return new PeerAuthority(
                TlsIdentity.parse("the volume agents' authority", certificate, key));
    }

    public String certificatePem() {
        return Pem.encode(identity.leaf());
    }

    public String keyPem() {
        return Pem.encode(identity.key());
    }

    /** The PEM texts that the agents of one member need. */
    public record MemberCredentials(String authority, String certificate, String key) {
        public PeerTls tls() {
            return PeerTls.fromPem(authority, certificate, key);
        }

        /** Omits the private key, so that it cannot reach a log. */
        @Override
        public String toString() {
            return "MemberCredentials";
        }
    }

    /** Issues a certificate, with a new key, for the agents of a member. */
    public MemberCredentials issue(ClusterName member, Instant now) {
        TlsIdentity issued =
                new CertificateIssuer(
                                now.minus(CLOCK_SKEW), identity.leaf().getNotAfter().toInstant())
                        .issue(identity, member.value(), Optional.empty());
        return new MemberCredentials(
                certificatePem(), Pem.encode(issued.leaf()), Pem.encode(issued.key()));
    }

    /** Returns the time that {@link #issue} was given, to the second. */
    static Instant issueTime(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant().plus(CLOCK_SKEW);
    }
}
