package dev.portolan.api.security;

import dev.portolan.model.net.Authority;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files {@code ca.crt} and {@code ca.key} that hold an {@link Authority}. A method that cannot
 * read or write one throws {@link CertificateAuthorityException}.
 */
public record AuthorityFiles(Path directory) {
    /** Returns true if both exist, and false if neither does. */
    public boolean exist() {
        boolean hasCertificate = Files.exists(certificates());
        if (hasCertificate != Files.exists(keys())) {
            throw new CertificateAuthorityException(
                    (hasCertificate ? keys() : certificates())
                            + " is missing although "
                            + (hasCertificate ? certificates() : keys())
                            + " exists: restore it, or remove both to create a new certificate"
                            + " authority");
        }
        return hasCertificate;
    }

    /** Returns the text of both files, by which a caller detects changes. */
    public String text() {
        return PrivateFiles.read(certificates()) + PrivateFiles.read(keys());
    }

    /**
     * @throws dev.portolan.model.net.PemException if the files are malformed, or do not match
     */
    public Authority read() {
        return Authority.parse(
                certificates() + " with " + keys(),
                PrivateFiles.read(certificates()),
                PrivateFiles.read(keys()));
    }

    /** Writes the keys first, so that the files of a rotation are usable after each step. */
    public void write(Authority authority) {
        PrivateFiles.write(keys(), authority.keysPem());
        PrivateFiles.write(certificates(), authority.certificatesPem());
    }

    private Path certificates() {
        return directory.resolve("ca.crt");
    }

    private Path keys() {
        return directory.resolve("ca.key");
    }
}
