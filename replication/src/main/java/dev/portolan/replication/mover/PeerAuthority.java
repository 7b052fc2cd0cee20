package dev.portolan.replication.mover;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;
import dev.portolan.model.net.TlsIdentity;
import dev.portolan.replication.ReplicationException;

import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;

import javax.security.auth.x500.X500Principal;

/**
 * The certificate authority of a federation's volume agents. Issues the certificates that {@link
 * PeerTls} uses. They are valid as long as the authority, ten years, because an expired one would
 * stop lease renewals and with them the applications. See {@link Revocations}. Thread-safe.
 */
public final class PeerAuthority {
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /** Certificates are backdated by this amount, for members whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    private static final X500Principal NAME = new X500Principal("CN=Portolan volume agents");
    private static final SecureRandom RANDOM = new SecureRandom();

    private final TlsIdentity identity;

    private PeerAuthority(TlsIdentity identity) {
        this.identity = identity;
    }

    /** Creates a self-signed authority with a new key. */
    public static PeerAuthority create(Instant now) {
        KeyPair keys = generateKeys();
        var issuer = new Issuer(NAME, keys.getPrivate(), now.minus(CLOCK_SKEW), now.plus(VALIDITY));
        X509Certificate certificate = issuer.sign(NAME, keys.getPublic());
        return new PeerAuthority(new TlsIdentity(List.of(certificate), keys.getPrivate()));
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
        X509Certificate own = identity.leaf();
        var issuer =
                new Issuer(
                        own.getSubjectX500Principal(),
                        identity.key(),
                        now.minus(CLOCK_SKEW),
                        own.getNotAfter().toInstant());
        KeyPair keys = generateKeys();
        return new MemberCredentials(
                certificatePem(),
                Pem.encode(issuer.sign(new X500Principal("CN=" + member), keys.getPublic())),
                Pem.encode(keys.getPrivate()));
    }

    /** Returns the time that {@link #issue} was given, to the second. */
    static Instant issueTime(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant().plus(CLOCK_SKEW);
    }

    private record Issuer(X500Principal name, PrivateKey key, Instant notBefore, Instant notAfter) {
        X509Certificate sign(X500Principal subject, PublicKey subjectKey) {
            boolean isAuthority = subject.equals(name);
            int usage = isAuthority ? KeyUsage.keyCertSign : KeyUsage.digitalSignature;
            var builder =
                    new JcaX509v3CertificateBuilder(
                            name,
                            new BigInteger(64, RANDOM).setBit(63),
                            Date.from(notBefore),
                            Date.from(notAfter),
                            subject,
                            subjectKey);
            try {
                builder.addExtension(
                        Extension.basicConstraints, true, new BasicConstraints(isAuthority));
                builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
                var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(key);
                return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
            } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
                throw new ReplicationException("cannot issue a certificate for " + subject, e);
            }
        }
    }

    private static KeyPair generateKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256, RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no elliptic curve keys", e);
        }
    }
}
