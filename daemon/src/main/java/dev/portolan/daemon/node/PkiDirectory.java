package dev.portolan.daemon.node;

import dev.portolan.api.security.AuthorityFiles;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.config.PortolanConfig;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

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

    /** Starts to apply each change of the authority's files. */
    static ReloadLoop follow(PortolanConfig config, CertificateAuthority authority) {
        var files = new AuthorityFiles(config.api().pki());
        var applied = new AtomicReference<>("");
        return new ReloadLoop(
                "api.pki",
                () -> {
                    String text = files.text();
                    if (!text.equals(applied.get())) {
                        authority.update(files.read());
                        applied.set(text);
                    }
                });
    }

    /**
     * Returns the {@linkplain Authority#lineageOf lineage} of the certificate authority; empty if
     * there is none. It identifies the federation before its state is read, and survives a
     * rotation.
     */
    public static Optional<String> fingerprint(PortolanConfig config) throws IOException {
        Path file = config.api().pki().resolve("ca.crt");
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        return Optional.of(
                Authority.lineageOf(
                        Pem.parseCertificates(file.toString(), Files.readString(file)).getFirst()));
    }
}
