package dev.portolan.model.net;

import com.google.common.hash.Hashing;

import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.io.IOException;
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
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.security.auth.x500.X500Principal;

/**
 * A certificate authority whose key can be rotated: that of the control cluster, the volume agents
 * or the gateways. Immutable.
 *
 * <p>A rotation needs no order among the holders of certificates. Each new certificate comes with a
 * {@link #link}, so a peer that knows only the old key accepts it; and a peer that knows the new
 * key also trusts the old one during the overlap (RFC 4210, section 4.4). An authority is valid
 * from 1970, so that a clock that is ahead cannot create one that others refuse.
 *
 * @param signer the self-signed certificate and the key that issue certificates
 * @param link the signer's key, certified by its predecessor
 * @param previous the predecessor, until the overlap ends
 */
public record Authority(
        TlsIdentity signer, Optional<X509Certificate> link, Optional<TlsIdentity> previous) {
    private static final Duration VALIDITY = Duration.ofDays(3650);

    /** The validity that is left at a renewal. An authority with a short life renews later. */
    private static final Duration RESERVE = Duration.ofDays(730);

    /** The name of a successor: its generation, its key, and its {@link #lineageOf lineage}. */
    private static final Pattern SUCCESSOR =
            Pattern.compile("CN=portolan generation (\\d{1,9}) \\w{8},OU=(\\w{64})");

    private static final Pattern END_OF_KEY =
            Pattern.compile(
                    "(?<=-----END \\w{0,3} ?PRIVATE KEY-----)(?=\\s*-----BEGIN \\w{0,3} ?PRIVATE)");

    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * The content of a certificate to issue.
     *
     * @param purposes the extended key usages; empty for any
     */
    public record Profile(
            X500Name subject,
            Instant notBefore,
            Instant notAfter,
            List<KeyPurposeId> purposes,
            List<GeneralName> alternativeNames) {
        public Profile {
            purposes = List.copyOf(purposes);
            alternativeNames = List.copyOf(alternativeNames);
        }

        /** Returns a profile for both ends of mutual TLS. */
        public static Profile ofPeer(
                String commonName, Optional<String> dnsName, Instant notBefore, Instant notAfter) {
            return new Profile(
                    new X500Name("CN=" + commonName),
                    notBefore,
                    notAfter,
                    List.of(),
                    dnsName.map(name -> new GeneralName(GeneralName.dNSName, name)).stream()
                            .toList());
        }
    }

    /** Creates an authority of generation 1, which lasts ten years. */
    public static Authority create(String commonName, Instant now) {
        TlsIdentity signer = selfSigned(new X500Principal("CN=" + commonName), newKey(), now);
        return new Authority(signer, Optional.empty(), Optional.empty());
    }

    /**
     * Reverses {@link #certificatesPem} and {@link #keysPem}. The first certificate is the
     * signer's; those that no rotation has added are ignored.
     *
     * @throws PemException beginning with {@code sourceName}, if the signer has no key
     */
    public static Authority parse(String sourceName, String certificatesPem, String keysPem) {
        List<X509Certificate> all = Pem.parseCertificates(sourceName, certificatesPem);
        List<PrivateKey> keys =
                END_OF_KEY
                        .splitAsStream(keysPem)
                        .map(block -> Pem.parsePrivateKey(sourceName, block))
                        .toList();
        X509Certificate own = all.getFirst();
        Optional<X509Certificate> link =
                all.stream()
                        .skip(1)
                        .filter(other -> other.getPublicKey().equals(own.getPublicKey()))
                        .filter(_ -> generationOf(own.getSubjectX500Principal()) > 1)
                        .findFirst();
        return new Authority(
                withKey(own, keys).orElseThrow(() -> TlsIdentity.mismatch(sourceName)),
                link,
                link.map(X509Certificate::getIssuerX500Principal)
                        .flatMap(name ->
                                all.stream()
                                        .filter(other ->
                                                other.getSubjectX500Principal().equals(name))
                                        .findFirst())
                        .flatMap(certificate -> withKey(certificate, keys)));
    }

    private static Optional<TlsIdentity> withKey(
            X509Certificate certificate, List<PrivateKey> keys) {
        return keys.stream()
                .map(key -> new TlsIdentity(List.of(certificate), key))
                .filter(TlsIdentity::keyMatches)
                .findFirst();
    }

    /** Returns the certificates to store. A client may trust all of them. */
    public String certificatesPem() {
        return Pem.encode(
                Stream.of(Optional.of(signer.leaf()), link, previous.map(TlsIdentity::leaf))
                        .flatMap(Optional::stream)
                        .toList());
    }

    /** Returns the private keys to store, the signer's first. */
    public String keysPem() {
        return Pem.encode(signer.key()) + previous.map(old -> Pem.encode(old.key())).orElse("");
    }

    /** Returns the signer, and its predecessor until that expires or the overlap ends. */
    public List<TlsIdentity> trusted(Instant now) {
        return previous.filter(old -> now.isBefore(old.leaf().getNotAfter().toInstant()))
                .map(old -> List.of(signer, old))
                .orElseGet(() -> List.of(signer));
    }

    /** Returns the certificates of {@link #trusted} as PEM. */
    public String trustedPem(Instant now) {
        return Pem.encode(trusted(now).stream().map(TlsIdentity::leaf).toList());
    }

    public Instant expiry() {
        return signer.leaf().getNotAfter().toInstant();
    }

    /** Returns the number of rotations plus one. */
    public int generation() {
        return generationOf(signer.leaf().getSubjectX500Principal());
    }

    /** Returns the generation of an authority from its name, which a certificate has as issuer. */
    public static int generationOf(X500Principal name) {
        Matcher successor = SUCCESSOR.matcher(name.getName());
        return successor.matches() ? Integer.parseInt(successor.group(1)) : 1;
    }

    /**
     * Returns the SHA-256 of generation 1's public key, in hexadecimal. It tells authorities apart
     * through rotations, but proves nothing.
     */
    public static String lineageOf(X509Certificate authority) {
        Matcher successor = SUCCESSOR.matcher(authority.getSubjectX500Principal().getName());
        return successor.matches() ? successor.group(2) : digest(authority.getPublicKey());
    }

    /**
     * Returns true unless this authority is older than another of its lineage, or has a key that
     * the other has retired or never had, as the rotation of an outdated copy does.
     */
    public boolean canReplace(Authority current) {
        List<PublicKey> known = current.certificates().map(X509Certificate::getPublicKey).toList();
        return generation() >= current.generation()
                && certificates()
                        .filter(own ->
                                generationOf(own.getSubjectX500Principal()) <= current.generation())
                        .allMatch(own -> known.contains(own.getPublicKey()));
    }

    private Stream<X509Certificate> certificates() {
        return Stream.concat(Stream.of(signer), previous.stream()).map(TlsIdentity::leaf);
    }

    /** Returns the next generation, in overlap with this one. */
    public Authority rotate(Instant now) {
        KeyPair key = newKey();
        var name =
                new X500Principal(
                        "CN=portolan generation %s %.8s,OU=%s"
                                .formatted(
                                        generation() + 1,
                                        digest(key.getPublic()),
                                        lineageOf(signer.leaf())));
        X509Certificate newLink =
                signAuthority(
                        name,
                        key.getPublic(),
                        keyIdOf(key.getPublic()),
                        Optional.of(signer.leaf()),
                        signer.key(),
                        now);
        return new Authority(selfSigned(name, key, now), Optional.of(newLink), Optional.of(signer));
    }

    /** Returns this authority without its predecessor. The link stays, for peers that come late. */
    public Authority endOverlap() {
        return new Authority(signer, link, Optional.empty());
    }

    /**
     * Returns this authority or, near its expiry, one that lasts ten more years. That one has the
     * same name and key, so each accepts the other's certificates.
     */
    public Authority renewIfDue(Instant now) {
        X509Certificate own = signer.leaf();
        Duration fifth = Duration.between(own.getNotBefore().toInstant(), expiry()).dividedBy(5);
        if (now.plus(fifth.compareTo(RESERVE) < 0 ? fifth : RESERVE).isBefore(expiry())) {
            return this;
        }
        X509Certificate renewed =
                signAuthority(
                        own.getSubjectX500Principal(),
                        own.getPublicKey(),
                        keyIdOf(own),
                        Optional.empty(),
                        signer.key(),
                        now);
        return new Authority(new TlsIdentity(List.of(renewed), signer.key()), link, previous);
    }

    /** Issues a certificate for a new P-256 key, which takes a few milliseconds. */
    public TlsIdentity issue(Profile profile) {
        KeyPair key = newKey();
        return new TlsIdentity(sign(key.getPublic(), profile), key.getPrivate());
    }

    /** Certifies a key, and returns the chain that its holder presents. */
    public List<X509Certificate> sign(PublicKey key, Profile profile) {
        var builder =
                builder(
                        signer.leaf().getSubjectX500Principal(),
                        profile.subject(),
                        key,
                        profile.notBefore(),
                        profile.notAfter());
        int usage = KeyUsage.digitalSignature | (isRsa(key) ? KeyUsage.keyEncipherment : 0);
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(usage))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            new AuthorityKeyIdentifier(keyIdOf(signer.leaf())));
            if (!profile.purposes().isEmpty()) {
                var purposes =
                        new ExtendedKeyUsage(profile.purposes().toArray(KeyPurposeId[]::new));
                builder.addExtension(Extension.extendedKeyUsage, false, purposes);
            }
            if (!profile.alternativeNames().isEmpty()) {
                var names =
                        new GeneralNames(profile.alternativeNames().toArray(GeneralName[]::new));
                builder.addExtension(Extension.subjectAlternativeName, false, names);
            }
            return Stream.concat(Stream.of(build(builder, signer.key())), link.stream()).toList();
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new PemException("cannot issue a certificate for " + profile.subject(), e);
        }
    }

    /** Generates a key pair, such as {@code EC} of 256 bits. */
    public static KeyPair newKey(String algorithm, int bits) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
            generator.initialize(bits, RANDOM);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot generate " + algorithm + " keys", e);
        }
    }

    private static KeyPair newKey() {
        return newKey("EC", 256);
    }

    private static TlsIdentity selfSigned(X500Principal name, KeyPair key, Instant now) {
        X509Certificate certificate =
                signAuthority(
                        name,
                        key.getPublic(),
                        keyIdOf(key.getPublic()),
                        Optional.empty(),
                        key.getPrivate(),
                        now);
        return new TlsIdentity(List.of(certificate), key.getPrivate());
    }

    /**
     * @param issuer empty for a self-signed certificate
     */
    private static X509Certificate signAuthority(
            X500Principal name,
            PublicKey key,
            byte[] keyId,
            Optional<X509Certificate> issuer,
            PrivateKey issuerKey,
            Instant now) {
        var builder =
                builder(
                        issuer.map(X509Certificate::getSubjectX500Principal).orElse(name),
                        X500Name.getInstance(name.getEncoded()),
                        key,
                        Instant.EPOCH,
                        now.plus(VALIDITY));
        int usage = KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature;
        var issuerKeyId = new AuthorityKeyIdentifier(issuer.map(Authority::keyIdOf).orElse(keyId));
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(usage))
                    .addExtension(
                            Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(keyId))
                    .addExtension(Extension.authorityKeyIdentifier, false, issuerKeyId);
            return build(builder, issuerKey);
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new PemException("cannot create the certificate authority " + name, e);
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Principal issuer,
            X500Name subject,
            PublicKey key,
            Instant notBefore,
            Instant notAfter) {
        return new JcaX509v3CertificateBuilder(
                X500Name.getInstance(issuer.getEncoded()),
                new BigInteger(64, RANDOM).setBit(63),
                Date.from(notBefore),
                Date.from(notAfter),
                subject,
                key);
    }

    private static X509Certificate build(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        var signer = new JcaContentSignerBuilder(TlsIdentity.signatureAlgorithm(key)).build(key);
        return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    }

    private static boolean isRsa(PublicKey key) {
        return key.getAlgorithm().equals("RSA");
    }

    /** A supplied authority may have computed its identifier in another way. */
    private static byte[] keyIdOf(X509Certificate authority) {
        byte[] extension = authority.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return extension == null
                ? keyIdOf(authority.getPublicKey())
                : SubjectKeyIdentifier.getInstance(
                                SubjectKeyIdentifier.getInstance(extension).getKeyIdentifier())
                        .getKeyIdentifier();
    }

    private static byte[] keyIdOf(PublicKey key) {
        try {
            return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key).getKeyIdentifier();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no SHA-1", e);
        }
    }

    private static String digest(PublicKey key) {
        return Hashing.sha256().hashBytes(key.getEncoded()).toString();
    }
}
