package dev.portolan.api.security;

import com.google.common.hash.Hashing;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.TlsIdentity;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;

/**
 * The certificate authority of a control cluster or a member cluster. Issues server, client, node
 * and agent certificates. Its key is stored in a directory or only in memory.
 *
 * <p>Thread-safe. Generating a client key takes about 100 ms.
 */
public final class CertificateAuthority {
    private static final Duration CA_VALIDITY = Duration.ofDays(3650);
    private static final Duration ISSUED_VALIDITY = Duration.ofDays(365);
    private static final Duration AGENT_VALIDITY = Duration.ofDays(90);

    /** Certificates are backdated by this amount, for clients whose clocks are behind. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    private enum KeyType {
        /** Used for authorities and servers. Generating a key takes a few milliseconds. */
        EC("EC", 256),
        /** Used for clients, because some client libraries read only RSA keys. */
        RSA("RSA", 2048);

        private final String algorithm;
        private final int bits;

        KeyType(String algorithm, int bits) {
            this.algorithm = algorithm;
            this.bits = bits;
        }
    }

    private static final SecureRandom RANDOM = new SecureRandom();

    private final X509Certificate certificate;
    private final PrivateKey key;
    private final InstantSource clock;

    private CertificateAuthority(X509Certificate certificate, PrivateKey key, InstantSource clock) {
        this.certificate = certificate;
        this.key = key;
        this.clock = clock;
    }

    /** Creates a self-signed certificate authority that is not persisted. */
    public static CertificateAuthority inMemory(String name, InstantSource clock) {
        KeyPair keyPair = generateKeyPair(KeyType.EC);
        X500Name subject = new X500Name("CN=" + name);
        Instant now = clock.instant();
        try {
            JcaX509v3CertificateBuilder builder =
                    builder(subject, now.plus(CA_VALIDITY), now, subject, keyPair.getPublic());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
            int usage = KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature;
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
            var keyId = new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keyPair.getPublic());
            builder.addExtension(Extension.subjectKeyIdentifier, false, keyId);
            return new CertificateAuthority(
                    sign(builder, keyPair.getPrivate()), keyPair.getPrivate(), clock);
        } catch (GeneralSecurityException | OperatorCreationException | IOException e) {
            throw new CertificateAuthorityException(
                    "cannot create the certificate authority " + name, e);
        }
    }

    /**
     * Loads {@code ca.crt} and {@code ca.key} from a directory, or creates them with owner-only
     * permissions if neither exists.
     *
     * @throws CertificateAuthorityException if only one of the files exists, or a file cannot be
     *     read or written
     * @throws dev.portolan.model.net.PemException if a file is malformed, or the key is not the
     *     certificate's
     */
    public static CertificateAuthority loadOrCreate(
            Path directory, String name, InstantSource clock) {
        Path certificateFile = directory.resolve("ca.crt");
        Path keyFile = directory.resolve("ca.key");
        boolean hasCertificate = Files.exists(certificateFile);
        if (hasCertificate != Files.exists(keyFile)) {
            throw new CertificateAuthorityException(
                    (hasCertificate ? keyFile : certificateFile)
                            + " is missing although "
                            + (hasCertificate ? certificateFile : keyFile)
                            + " exists: restore it, or remove both to create a new certificate"
                            + " authority");
        }
        if (hasCertificate) {
            TlsIdentity stored =
                    TlsIdentity.parse(
                            certificateFile + " with " + keyFile,
                            PrivateFiles.read(certificateFile),
                            PrivateFiles.read(keyFile));
            return new CertificateAuthority(stored.leaf(), stored.key(), clock);
        }
        CertificateAuthority created = inMemory(name, clock);
        PrivateFiles.write(keyFile, Pem.encode(created.key));
        PrivateFiles.write(certificateFile, Pem.encode(created.certificate));
        return created;
    }

    /**
     * Returns 32 secret bytes for a purpose. They are the same wherever this authority is loaded.
     */
    byte[] deriveKey(String purpose) {
        // The encoding of an EC key has optional parts, which may differ between a new and a loaded
        // key.
        byte[] secret = key instanceof ECPrivateKey ec ? ec.getS().toByteArray() : key.getEncoded();
        return Hashing.hmacSha256(secret).hashString(purpose, StandardCharsets.UTF_8).asBytes();
    }

    /** Returns the CA certificate that clients must trust, as PEM. */
    public String certificatePem() {
        return Pem.encode(certificate);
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
        var purposes = new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth);
        return issue(KeyType.EC, subject, purposes, alternativeNames);
    }

    /**
     * Issues a certificate for mutual TLS between peers such as control nodes, valid for both
     * server and client authentication.
     *
     * @param name the peer's identity, which becomes the only subject alternative name
     */
    public IssuedCertificate issueNode(URI name) {
        return issue(
                KeyType.EC,
                new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, name.toString()).build(),
                new ExtendedKeyUsage(
                        new KeyPurposeId[] {
                            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                        }),
                new GeneralName(GeneralName.uniformResourceIdentifier, name.toString()));
    }

    /** Issues a client certificate with the user as common name and the groups as organizations. */
    public IssuedCertificate issueClient(UserIdentity identity) {
        X500NameBuilder subject =
                new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, identity.user());
        identity.groups().forEach(group -> subject.addRDN(BCStyle.O, group));
        return issue(
                KeyType.RSA, subject.build(), new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth));
    }

    /**
     * Issues a PEM client certificate for the key of a member's agent. The Kubernetes API, gRPC and
     * Raft peers all reject its name, {@code portolan://members/NAME/agent}.
     */
    public String issueAgent(ClusterName member, PublicKey agentKey) {
        return signCertificate(
                agentKey,
                AGENT_VALIDITY,
                new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, "portolan-agent").build(),
                new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth),
                new GeneralName(
                        GeneralName.uniformResourceIdentifier,
                        "portolan://members/" + member + "/agent"));
    }

    /**
     * Returns true after two thirds of an issued certificate's lifetime, or if the clock is before
     * its start.
     */
    boolean isDueForRenewal(X509Certificate issued) {
        Instant now = clock.instant();
        return now.isBefore(issued.getNotBefore().toInstant())
                || now.isAfter(
                        issued.getNotAfter().toInstant().minus(ISSUED_VALIDITY.dividedBy(3)));
    }

    private IssuedCertificate issue(
            KeyType keyType,
            X500Name subject,
            ExtendedKeyUsage purposes,
            GeneralName... alternativeNames) {
        KeyPair keyPair = generateKeyPair(keyType);
        return new IssuedCertificate(
                signCertificate(
                        keyPair.getPublic(), ISSUED_VALIDITY, subject, purposes, alternativeNames),
                Pem.encode(keyPair.getPrivate()));
    }

    private String signCertificate(
            PublicKey publicKey,
            Duration validity,
            X500Name subject,
            ExtendedKeyUsage purposes,
            GeneralName... alternativeNames) {
        Instant now = clock.instant();
        try {
            var issuer = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
            JcaX509v3CertificateBuilder builder =
                    builder(issuer, now.plus(validity), now, subject, publicKey);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            int usage = KeyUsage.digitalSignature | KeyUsage.keyEncipherment;
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
            builder.addExtension(Extension.extendedKeyUsage, false, purposes);
            var keyId = new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate);
            builder.addExtension(Extension.authorityKeyIdentifier, false, keyId);
            if (alternativeNames.length > 0) {
                var names = new GeneralNames(alternativeNames);
                builder.addExtension(Extension.subjectAlternativeName, false, names);
            }
            return Pem.encode(sign(builder, key));
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new CertificateAuthorityException("cannot issue a certificate for " + subject, e);
        }
    }

    private static JcaX509v3CertificateBuilder builder(
            X500Name issuer, Instant notAfter, Instant now, X500Name subject, PublicKey publicKey) {
        return new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(64, RANDOM).setBit(63),
                Date.from(now.minus(CLOCK_SKEW)),
                Date.from(notAfter),
                subject,
                publicKey);
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        String signature = key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA";
        return new JcaX509CertificateConverter()
                .getCertificate(builder.build(new JcaContentSignerBuilder(signature).build(key)));
    }

    private static GeneralName alternativeName(String name) {
        boolean isIpAddress = name.indexOf(':') >= 0 || name.matches("[0-9.]+");
        return new GeneralName(isIpAddress ? GeneralName.iPAddress : GeneralName.dNSName, name);
    }

    private static KeyPair generateKeyPair(KeyType keyType) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(keyType.algorithm);
            generator.initialize(keyType.bits, RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no " + keyType, e);
        }
    }
}
