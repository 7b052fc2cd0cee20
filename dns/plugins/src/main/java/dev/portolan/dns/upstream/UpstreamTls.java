package dev.portolan.dns.upstream;

import dev.portolan.dns.tls.PemFiles;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS client settings from a {@code tls [CERT KEY] [CA]} line.
 *
 * @param keyManager the client certificate and key, if any
 * @param trustManager verifies the upstream's certificate
 */
public record UpstreamTls(
        Optional<X509ExtendedKeyManager> keyManager, X509ExtendedTrustManager trustManager) {
    /** The maximum number of arguments: certificate, key and CA. */
    public static final int MAX_FILES = 3;

    /**
     * Loads the PEM files.
     *
     * @param files the arguments in order; without a CA file, the JDK's trust store applies
     * @throws IOException if a file is unreadable or invalid
     */
    public static UpstreamTls read(List<Path> files) throws IOException {
        Optional<X509ExtendedKeyManager> keyManager =
                files.size() < 2
                        ? Optional.empty()
                        : Optional.of(
                                (X509ExtendedKeyManager)
                                        PemFiles.loadKeyManagers(files.get(0), files.get(1))
                                                .getKeyManagers()[0]);
        boolean hasCaFile = files.size() % 2 == 1;
        return new UpstreamTls(
                keyManager,
                PemFiles.loadTrustManager(
                        hasCaFile ? Optional.of(files.getLast()) : Optional.empty()));
    }

    /** Returns a socket factory with these settings. */
    public SSLSocketFactory socketFactory() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    keyManager.stream().toArray(KeyManager[]::new),
                    new TrustManager[] {trustManager},
                    null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot create a TLS context", e);
        }
    }
}
