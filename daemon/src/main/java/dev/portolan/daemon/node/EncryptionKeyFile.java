package dev.portolan.daemon.node;

import dev.portolan.api.security.PrivateFiles;
import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.encryption.EncryptionException;
import dev.portolan.control.store.encryption.KeyFile;
import dev.portolan.control.store.encryption.SecretKeyset;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Files;
import java.nio.file.Path;

/** Locates the file with the keys that encrypt Secrets, and creates it for a new cluster. */
public final class EncryptionKeyFile {
    private static final Logger LOG = LoggerFactory.getLogger(EncryptionKeyFile.class);

    private EncryptionKeyFile() {}

    public static KeyFile of(PortolanConfig config) {
        return new KeyFile(path(config), VaultWiring.keyWrapper(config));
    }

    /** Returns {@code encryption.keyFile}, or its default. */
    public static Path path(PortolanConfig config) {
        return config.security().keyFile().orElse(config.api().pki().resolve("secrets.keyset"));
    }

    /**
     * Creates the default key file if the node has neither a certificate authority nor stored
     * state. The operator then copies the key to other nodes along with the certificate authority;
     * a key created later would exist on this node only.
     *
     * @throws EncryptionException if {@code encryption.keyFile} names a file that does not exist
     */
    public static void createForNewCluster(PortolanConfig config) {
        Path file = path(config);
        if (Files.exists(file)) {
            return;
        }
        if (config.security().keyFile().isPresent()) {
            throw new EncryptionException(
                    "encryption.keyFile: "
                            + file
                            + " does not exist; copy it from another node, or create the first one"
                            + " with `portolan encryption add-key`");
        }
        if (Files.exists(config.api().pki().resolve("ca.key"))
                || Files.exists(ControlNodeLayout.of(config).directory())) {
            LOG.warn(
                    "event=no-encryption-key file={} hint=\"copy it from another node; if none has"
                            + " it, see docs/guides/security.md to encrypt Secrets\"",
                    file);
        } else {
            PrivateFiles.write(file, of(config).encode(SecretKeyset.generate()));
        }
    }
}
