package dev.portolan.dns.tls;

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
 *
 * @param keyManagerFactory the factory of the key manager
 * @param context a JDK context initialized with the key manager and trust manager
 */
public record DnsTlsCredentials(
        X509ExtendedKeyManager keyManager,
        KeyManagerFactory keyManagerFactory,
        X509ExtendedTrustManager trustManager,
        SSLContext context) {
    /**
     * Loads credentials from PEM files.
     *
     * @param caFile the certificate authorities for client certificates, or empty for the JDK's
     *     trust store
     * @throws IOException with the name of the unusable file
     */
    static DnsTlsCredentials read(
            Path certificateFile, Path keyFile, Optional<Path> caFile, boolean verifiesClients)
            throws IOException {
        KeyManagerFactory keyManagerFactory = PemFiles.loadKeyManagers(certificateFile, keyFile);
        var keyManager = (X509ExtendedKeyManager) keyManagerFactory.getKeyManagers()[0];
        X509ExtendedTrustManager trustManager = loadTrustManager(caFile, verifiesClients);
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new X509ExtendedKeyManager[] {keyManager},
                    new TrustManager[] {trustManager},
                    null);
            return new DnsTlsCredentials(
                    keyManager, withKeyCache(keyManagerFactory), trustManager, context);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot initialize TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Loads a given CA file even if clients are not verified, so that an invalid file is always
     * reported.
     */
    private static X509ExtendedTrustManager loadTrustManager(
            Optional<Path> caFile, boolean verifiesClients) throws IOException {
        if (caFile.isEmpty() && !verifiesClients) {
            return new TrustAnyClient();
        }
        X509ExtendedTrustManager verifying = PemFiles.loadTrustManager(caFile);
        return verifiesClients ? verifying : new TrustAnyClient();
    }

    /** Makes BoringSSL parse the key once instead of for every connection. */
    private static KeyManagerFactory withKeyCache(KeyManagerFactory keyManagerFactory) {
        return OpenSsl.isAvailable()
                ? new OpenSslCachingX509KeyManagerFactory(keyManagerFactory)
                : keyManagerFactory;
    }
}
