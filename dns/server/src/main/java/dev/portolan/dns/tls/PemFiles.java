package dev.portolan.dns.tls;

import dev.portolan.model.net.Pem;
import dev.portolan.model.net.PemException;
import dev.portolan.model.net.TlsIdentity;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Optional;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** Loads certificates and private keys from PEM files. Every error message names the file. */
public final class PemFiles {
    private PemFiles() {}

    /** Returns key managers for a certificate chain and its unencrypted key. */
    public static KeyManagerFactory loadKeyManagers(Path certificateFile, Path keyFile)
            throws IOException {
        try {
            return TlsIdentity.parse(
                            certificateFile + " with " + keyFile,
                            read(certificateFile),
                            read(keyFile))
                    .keyManagers();
        } catch (PemException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns a trust manager for the authorities in a file, or for the JDK's if there is none. */
    public static X509ExtendedTrustManager loadTrustManager(Optional<Path> caFile)
            throws IOException {
        try {
            TrustManagerFactory factory;
            if (caFile.isPresent()) {
                factory = Pem.trustManagers(caFile.get().toString(), read(caFile.get()));
            } else {
                factory = TrustManagerFactory.getInstance("PKIX");
                factory.init((KeyStore) null);
            }
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | PemException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static String read(Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new IOException(file + ": No such file", e);
        }
    }
}
