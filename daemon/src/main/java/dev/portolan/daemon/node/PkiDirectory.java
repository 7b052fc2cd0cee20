package dev.portolan.daemon.node;

import com.google.common.hash.Hashing;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.model.net.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The directory {@code api.pki}. Together with the replicated state, it holds all that a federation
 * cannot recreate: the certificate authority, the keys that encrypt Secrets, and the administrator
 * token. A node issues all its other certificates in memory.
 */
public final class PkiDirectory {
    private PkiDirectory() {}

    /** Loads the certificate authority. If there is none, creates it and the encryption key. */
    public static CertificateAuthority loadOrCreate(PortolanConfig config, InstantSource clock) {
        EncryptionKeyFile.createForNewCluster(config);
        return CertificateAuthority.loadOrCreate(config.api().pki(), "portolan", clock);
    }

    /**
     * Returns the SHA-256 of the certificate authority's public key, in hexadecimal; empty if there
     * is no authority. It identifies the federation before its state is read, and survives a
     * renewal of the certificate.
     */
    public static Optional<String> fingerprint(PortolanConfig config) throws IOException {
        Path file = config.api().pki().resolve("ca.crt");
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        byte[] key =
                Pem.parseCertificates(file.toString(), Files.readString(file))
                        .getFirst()
                        .getPublicKey()
                        .getEncoded();
        return Optional.of(Hashing.sha256().hashBytes(key).toString());
    }
}
