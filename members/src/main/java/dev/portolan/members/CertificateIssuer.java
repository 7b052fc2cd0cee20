package dev.portolan.members;

import dev.portolan.model.net.TlsIdentity;

import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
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
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;

import javax.security.auth.x500.X500Principal;

/**
 * Creates the authorities and certificates with which members authenticate each other. Each gets a
 * new P-256 key. Thread-safe.
 */
public record CertificateIssuer(Instant notBefore, Instant notAfter) {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** Creates a self-signed authority. */
    public TlsIdentity createAuthority(String commonName) {
        return sign(Optional.empty(), commonName, Optional.empty());
    }

    /** Issues a certificate for both ends of mutual TLS. */
    public TlsIdentity issue(TlsIdentity authority, String commonName, Optional<String> dnsName) {
        return sign(Optional.of(authority), commonName, dnsName);
    }

    private TlsIdentity sign(
            Optional<TlsIdentity> authority, String commonName, Optional<String> dnsName) {
        var subject = new X500Principal("CN=" + commonName);
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256, RANDOM);
            KeyPair keys = generator.generateKeyPair();
            var builder =
                    new JcaX509v3CertificateBuilder(
                            authority
                                    .map(issuer -> issuer.leaf().getSubjectX500Principal())
                                    .orElse(subject),
                            new BigInteger(64, RANDOM).setBit(63),
                            Date.from(notBefore),
                            Date.from(notAfter),
                            subject,
                            keys.getPublic());
            builder.addExtension(
                    Extension.basicConstraints, true, new BasicConstraints(authority.isEmpty()));
            builder.addExtension(
                    Extension.keyUsage,
                    true,
                    new KeyUsage(
                            authority.isEmpty()
                                    ? KeyUsage.keyCertSign
                                    : KeyUsage.digitalSignature));
            if (dnsName.isPresent()) {
                builder.addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, dnsName.get())));
            }
            var signer =
                    new JcaContentSignerBuilder("SHA256withECDSA")
                            .build(authority.map(TlsIdentity::key).orElse(keys.getPrivate()));
            return new TlsIdentity(
                    List.of(
                            new JcaX509CertificateConverter()
                                    .getCertificate(builder.build(signer))),
                    keys.getPrivate());
        } catch (GeneralSecurityException | OperatorCreationException | CertIOException e) {
            throw new IllegalStateException("cannot issue a certificate for " + subject, e);
        }
    }
}
