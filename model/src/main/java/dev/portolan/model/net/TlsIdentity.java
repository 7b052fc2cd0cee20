package dev.portolan.model.net;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.KeyManagerFactory;

/** A parsed certificate chain, leaf first, with the leaf's private key. */
public record TlsIdentity(List<X509Certificate> chain, PrivateKey key) {
    /** The alias of the only entry of {@link #keyManagers}. */
    public static final String ALIAS = "own";

    public TlsIdentity {
        chain = List.copyOf(chain);
    }

    /**
     * Parses PEM texts.
     *
     * @throws PemException beginning with {@code sourceName}, if a text is unusable or the two do
     *     not match
     */
    public static TlsIdentity parse(String sourceName, String certificatePem, String keyPem) {
        var identity =
                new TlsIdentity(
                        Pem.parseCertificates(sourceName, certificatePem),
                        Pem.parsePrivateKey(sourceName, keyPem));
        if (!identity.keyMatches()) {
            throw mismatch(sourceName);
        }
        return identity;
    }

    static PemException mismatch(String sourceName) {
        return new PemException(sourceName + ": the key does not belong to the certificate");
    }

    boolean keyMatches() {
        try {
            var signature = Signature.getInstance(signatureAlgorithm(key));
            signature.initSign(key);
            signature.update((byte) 0);
            byte[] signed = signature.sign();
            signature.initVerify(leaf().getPublicKey());
            signature.update((byte) 0);
            return signature.verify(signed);
        } catch (GeneralSecurityException _) {
            return false; // The two have different algorithms.
        }
    }

    static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
    }

    /** Returns key managers that present this certificate. */
    public KeyManagerFactory keyManagers() {
        char[] password = new char[0];
        try {
            // PKCS12 would spend 20,000 hash rounds on a key that never leaves memory.
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, password);
            store.setKeyEntry(ALIAS, key, password, chain.toArray(X509Certificate[]::new));
            var keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(store, password);
            return keys;
        } catch (GeneralSecurityException | IOException e) {
            throw new PemException(this + " is not usable for TLS", e);
        }
    }

    public X509Certificate leaf() {
        return chain.getFirst();
    }

    /** Omits the private key, so that it cannot reach a log. */
    @Override
    public String toString() {
        return "TlsIdentity[" + leaf().getSubjectX500Principal() + "]";
    }
}
