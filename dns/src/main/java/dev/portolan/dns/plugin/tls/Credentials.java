package dev.portolan.dns.plugin.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The private key, certificate chain and trust anchors of a DNS listener. Immutable.
 * @param keys the factory of the key manager
 * @param context a JDK context initialized with the key manager and trust manager
 */
public record Credentials(
        X509ExtendedKeyManager key,
        KeyManagerFactory keys,
        X509ExtendedTrustManager trust,
        SSLContext context) {
    /**
 * Loads credentials from PEM files.
 * @param authority the certificate authorities for client certificates, or empty for the JDK's trust store
 * @throws IOException with the name of the unusable file
 */
    static Credentials read(
            Path certificate, Path key, Optional<Path> authority, boolean verifiesClients)
            throws IOException {
        KeyManagerFactory keys = PemFiles.keys(certificate, key);
        var keyManager = (X509ExtendedKeyManager) keys.getKeyManagers()[0];
        X509ExtendedTrustManager trust = trust(authority, verifiesClients);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new X509ExtendedKeyManager[] {keyManager}, new TrustManager[] {trust}, null);
            return new Credentials(keyManager, kept(keys), trust, context);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot initialize TLS: " + e.getMessage(), e);
        }
    }

    /**
 * Loads a given CA file even if clients are not verified, so that an invalid file is always reported.
 */
    private static X509ExtendedTrustManager trust(Optional<Path> authority, boolean verifiesClients)
            throws IOException {
        if (authority.isEmpty() && !verifiesClients) {
            return new TrustsAnybody();
        }
        X509ExtendedTrustManager known = PemFiles.trust(authority);
        return verifiesClients ? known : new TrustsAnybody();
    }

    /**
 * Makes BoringSSL parse the key once instead of for every connection.
 */
    private static KeyManagerFactory kept(KeyManagerFactory keys) {
        return OpenSsl.isAvailable() ? new OpenSslCachingX509KeyManagerFactory(keys) : keys;
    }
}
