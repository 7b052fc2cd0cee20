package dev.portolan.control.raft.peer;

import dev.portolan.model.net.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * A control node's credentials for mutual TLS.
 *
 * @param chain the node's certificate (see {@link PeerIdentity}), followed by any intermediates
 * @param key the certificate's private key
 * @param authorities the trusted certificate authorities
 */
public record NodeCredentials(
        List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    public NodeCredentials {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
        if (chain.isEmpty() || authorities.isEmpty()) {
            throw new IllegalArgumentException(
                    "a node needs its own certificate and a CA certificate");
        }
    }

    /**
     * Reads PEM texts (RFC 7468).
     *
     * @param key an unencrypted private key
     * @throws IllegalArgumentException saying which text is wrong
     */
    public static NodeCredentials parse(String chain, String key, String authorities) {
        return new NodeCredentials(
                Pem.parseCertificates("the certificate", chain),
                Pem.parsePrivateKey("the key", key),
                Pem.parseCertificates("the CA certificate", authorities));
    }

    /**
     * Returns a source that rereads the PEM files (RFC 7468) on every call.
     *
     * @param key an unencrypted private key
     */
    public static CredentialSource fromFiles(Path chain, Path key, Path authorities) {
        return () -> {
            try {
                return new NodeCredentials(
                        Pem.parseCertificates(chain.toString(), Files.readString(chain)),
                        Pem.parsePrivateKey(key.toString(), Files.readString(key)),
                        Pem.parseCertificates(
                                authorities.toString(), Files.readString(authorities)));
            } catch (IllegalArgumentException e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }

    X509Certificate leafCertificate() {
        return chain.getFirst();
    }

    /** Omits the private key, so that it cannot leak into a log. */
    @Override
    public String toString() {
        return "NodeCredentials["
                + leafCertificate().getSubjectX500Principal()
                + " until "
                + leafCertificate().getNotAfter().toInstant()
                + ", key hidden]";
    }
}
