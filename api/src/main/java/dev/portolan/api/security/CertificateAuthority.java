package dev.portolan.api.security;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.TlsIdentity;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.X509TrustManager;

/**
 * The {@link Authority} of a control cluster or a member cluster, as a node uses it. Issues server,
 * client, node and agent certificates. Its keys are stored in a directory or only in memory.
 *
 * <p>Thread-safe. Generating a client key takes about 100 ms.
 */
public final class CertificateAuthority {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateAuthority.class);
    private static final Duration ISSUED_VALIDITY = Duration.ofDays(365);
    private static final Duration AGENT_VALIDITY = Duration.ofDays(90);

    /** Certificates are backdated by this amount, for clients whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    private static final int MAX_CACHED_CHAIN_BYTES = 4 << 20;

    /**
     * The keys in use.
     *
     * @param verdicts whether the trust manager accepts each recent client chain
     */
    private record Keys(
            Authority authority,
            List<TlsIdentity> trusted,
            X509TrustManager trustManager,
            Cache<List<X509Certificate>, Boolean> verdicts) {
        static Keys of(Authority authority, Instant now) {
            return new Keys(
                    authority,
                    authority.trusted(now),
                    (X509TrustManager)
                            Pem.trustManagers("the authority", authority.trustedPem(now))
                                    .getTrustManagers()[0],
                    CacheBuilder.newBuilder()
                            .maximumWeight(MAX_CACHED_CHAIN_BYTES)
                            .weigher((List<X509Certificate> chain, Boolean _) ->
                                    Pem.encode(chain).length())
                            .build());
        }
    }

    private final InstantSource clock;

    // written under this
    private volatile Keys keys;

    private CertificateAuthority(Authority authority, InstantSource clock) {
        this.clock = clock;
        keys = Keys.of(authority, clock.instant());
    }

    /** Creates a self-signed certificate authority that is not persisted. */
    public static CertificateAuthority inMemory(String name, InstantSource clock) {
        return new CertificateAuthority(Authority.create(name, clock.instant()), clock);
    }

    /**
     * Loads {@code ca.crt} and {@code ca.key} from a directory, or creates them if neither exists.
     *
     * @throws CertificateAuthorityException if only one of the files exists, or a file cannot be
     *     read or written
     * @throws dev.portolan.model.net.PemException if a file is malformed, or the key is not the
     *     certificate's
     */
    public static CertificateAuthority loadOrCreate(
            Path directory, String name, InstantSource clock) {
        var files = new AuthorityFiles(directory);
        if (!files.exist()) {
            files.write(Authority.create(name, clock.instant()));
        }
        return new CertificateAuthority(files.read(), clock);
    }

    /**
     * Switches to the keys that a rotation has stored.
     *
     * @throws CertificateAuthorityException if they are those of another authority, or outdated
     */
    public synchronized void update(Authority next) {
        if (!Authority.lineageOf(next.signer().leaf())
                .equals(Authority.lineageOf(keys.authority().signer().leaf()))) {
            throw new CertificateAuthorityException(
                    "ca.crt is now that of another federation, and is not used: put the earlier"
                            + " files back");
        }
        if (!next.canReplace(keys.authority())) {
            throw new CertificateAuthorityException(
                    "ca.crt would bring a retired key back, and is not used: copy the newest files"
                            + " here");
        }
        if (!next.equals(keys.authority())) {
            keys = Keys.of(next, clock.instant());
            LOG.info(
                    "event=authority-loaded generation={} overlap={}",
                    next.generation(),
                    keys.trusted().size() > 1);
        }
    }

    private Keys keys() {
        Instant now = clock.instant();
        Keys current = keys;
        Authority authority = current.authority().renewIfDue(now);
        if (authority.trusted(now).equals(current.trusted())) {
            return current;
        }
        synchronized (this) {
            keys = Keys.of(keys.authority().renewIfDue(now), now);
            return keys;
        }
    }

    /** Returns the authority that signs and, during an overlap, its predecessor. */
    List<TlsIdentity> trusted() {
        return keys().trusted();
    }

    /** Returns the CA certificates that clients must trust, as PEM. */
    public String certificatePem() {
        return Pem.encode(trusted().stream().map(TlsIdentity::leaf).toList());
    }

    /** Returns a trust manager that follows rotations. */
    public X509TrustManager trustManager() {
        return new X509TrustManager() {
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType)
                    throws CertificateException {
                keys().trustManager().checkClientTrusted(chain, authType);
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType)
                    throws CertificateException {
                keys().trustManager().checkServerTrusted(chain, authType);
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return keys().trustManager().getAcceptedIssuers();
            }
        };
    }

    /**
     * Returns the reason to refuse a client's chain that TLS has once accepted. Connections and
     * resumed sessions outlive an overlap. Only the first call for a chain checks signatures.
     */
    public Optional<String> refusal(List<X509Certificate> chain) {
        Keys current = keys();
        boolean isTrusted =
                current.verdicts()
                        .asMap()
                        .computeIfAbsent(chain, _ -> Pem.trusts(current.trustManager(), chain));
        return isTrusted
                ? Optional.empty()
                : Optional.of("the certificate's authority is no longer trusted");
    }

    /**
     * Issues a server certificate.
     *
     * @param names the server's host names and IP addresses; the first becomes the common name
     */
    public IssuedCertificate issueServer(List<String> names) {
        X500Name subject =
                new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, names.getFirst()).build();
        GeneralName[] alternativeNames =
                names.stream()
                        .map(CertificateAuthority::alternativeName)
                        .toArray(GeneralName[]::new);
        return issue(
                profile(
                        subject,
                        ISSUED_VALIDITY,
                        List.of(KeyPurposeId.id_kp_serverAuth),
                        alternativeNames));
    }

    /**
     * Issues a certificate for mutual TLS between peers such as control nodes, valid for both
     * server and client authentication.
     *
     * @param name the peer's identity, which becomes the only subject alternative name
     */
    public IssuedCertificate issueNode(URI name) {
        return issue(
                profile(
                        new X500NameBuilder(BCStyle.INSTANCE)
                                .addRDN(BCStyle.CN, name.toString())
                                .build(),
                        ISSUED_VALIDITY,
                        List.of(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth),
                        new GeneralName(GeneralName.uniformResourceIdentifier, name.toString())));
    }

    /** Issues a client certificate with the user as common name and the groups as organizations. */
    public IssuedCertificate issueClient(UserIdentity identity) {
        X500NameBuilder subject =
                new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, identity.user());
        identity.groups().forEach(group -> subject.addRDN(BCStyle.O, group));
        KeyPair key = Authority.newKey("RSA", 2048); // Some client libraries read only RSA keys.
        var profile =
                profile(subject.build(), ISSUED_VALIDITY, List.of(KeyPurposeId.id_kp_clientAuth));
        return new IssuedCertificate(
                Pem.encode(keys().authority().sign(key.getPublic(), profile)),
                Pem.encode(key.getPrivate()));
    }

    /**
     * Issues a PEM client certificate for the key of a member's agent. The Kubernetes API, gRPC and
     * Raft peers all reject its name, {@code portolan://members/NAME/agent}.
     */
    public String issueAgent(ClusterName member, PublicKey agentKey) {
        var profile =
                profile(
                        new X500Name("CN=portolan-agent"),
                        AGENT_VALIDITY,
                        List.of(KeyPurposeId.id_kp_clientAuth),
                        new GeneralName(
                                GeneralName.uniformResourceIdentifier,
                                "portolan://members/" + member + "/agent"));
        return Pem.encode(keys().authority().sign(agentKey, profile));
    }

    /**
     * Returns true after a rotation, after two thirds of an issued certificate's lifetime, or if
     * the clock is before its start.
     */
    boolean isDueForRenewal(X509Certificate issued) {
        Instant now = clock.instant();
        return !issued.getIssuerX500Principal()
                        .equals(trusted().getFirst().leaf().getSubjectX500Principal())
                || now.isBefore(issued.getNotBefore().toInstant())
                || now.isAfter(
                        issued.getNotAfter().toInstant().minus(ISSUED_VALIDITY.dividedBy(3)));
    }

    private IssuedCertificate issue(Authority.Profile profile) {
        TlsIdentity issued = keys().authority().issue(profile);
        return new IssuedCertificate(Pem.encode(issued.chain()), Pem.encode(issued.key()));
    }

    private Authority.Profile profile(
            X500Name subject,
            Duration validity,
            List<KeyPurposeId> purposes,
            GeneralName... alternativeNames) {
        Instant now = clock.instant();
        return new Authority.Profile(
                subject,
                now.minus(CLOCK_SKEW),
                now.plus(validity),
                purposes,
                List.of(alternativeNames));
    }

    private static GeneralName alternativeName(String name) {
        boolean isIpAddress = name.indexOf(':') >= 0 || name.matches("[0-9.]+");
        return new GeneralName(isIpAddress ? GeneralName.iPAddress : GeneralName.dNSName, name);
    }
}
