package dev.portolan.dns.upstream;

import dev.portolan.dns.plugin.tls.PemFiles;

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
 * @param key the client certificate and key, if any
 * @param trust verifies the upstream's certificate
 */
public record ClientTls(Optional<X509ExtendedKeyManager> key, X509ExtendedTrustManager trust) {
    /**
 * The maximum number of arguments: certificate, key and CA.
 */
    public static final int MOST_FILES = 3;

    /**
 * Loads the PEM files.
 * @param files the arguments in order; without a CA file, the JDK's trust store applies
 * @throws IOException if a file is unreadable or invalid
 */
    public static ClientTls read(List<Path> files) throws IOException {
        Optional<X509ExtendedKeyManager> key =
                files.size() < 2
                        ? Optional.empty()
                        : Optional.of(
                                (X509ExtendedKeyManager)
                                        PemFiles.keys(files.get(0), files.get(1))
                                                .getKeyManagers()[0]);
        boolean hasAuthority = files.size() % 2 == 1;
        return new ClientTls(
                key,
                PemFiles.trust(hasAuthority ? Optional.of(files.getLast()) : Optional.empty()));
    }

    /**
 * Returns a socket factory with these settings.
 */
    public SSLSocketFactory sockets() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(key.stream().toArray(KeyManager[]::new), new TrustManager[] {trust}, null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot create a TLS context", e);
        }
    }
}
