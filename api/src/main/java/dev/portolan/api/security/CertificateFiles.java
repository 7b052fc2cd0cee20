package dev.portolan.api.security;

import dev.portolan.model.net.TlsIdentity;

import org.bouncycastle.asn1.x509.GeneralName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server certificate in PEM files that another program renews. Thread-safe. */
public final class CertificateFiles {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateFiles.class);

    private record LoadedCertificate(
            IssuedCertificate pem, TlsIdentity identity, Set<String> dnsNames) {}

    private final Path certificateFile;
    private final Path keyFile;
    private volatile LoadedCertificate loaded;

    /**
     * @throws CertificateAuthorityException if the files are unusable
     */
    public CertificateFiles(Path certificateFile, Path keyFile) {
        this.certificateFile = certificateFile;
        this.keyFile = keyFile;
        this.loaded = parse(read());
    }

    /**
     * Reloads the files. Blocks on I/O.
     *
     * @throws CertificateAuthorityException if they are unusable, for example if only one has been
     *     replaced so far; the previous pair stays in use
     */
    public void reload() {
        IssuedCertificate pem = read();
        if (!pem.equals(loaded.pem())) {
            loaded = parse(pem);
            LOG.info(
                    "event=certificate-reloaded file={} expires={}",
                    certificateFile,
                    loaded.identity().leaf().getNotAfter().toInstant());
        }
    }

    /** Returns the certificate if it names the host, exactly or by a wildcard (RFC 9525). */
    Optional<TlsIdentity> forHost(String host) {
        LoadedCertificate current = loaded;
        String name = host.toLowerCase(Locale.ROOT);
        return current.dnsNames().contains(name)
                        || current.dnsNames().contains(name.replaceFirst("^[^.]+", "*"))
                ? Optional.of(current.identity())
                : Optional.empty();
    }

    private IssuedCertificate read() {
        return new IssuedCertificate(
                PrivateFiles.read(certificateFile), PrivateFiles.read(keyFile));
    }

    private LoadedCertificate parse(IssuedCertificate pem) {
        TlsIdentity identity = pem.parse(certificateFile + " with " + keyFile);
        try {
            Set<String> names =
                    Stream.ofNullable(identity.leaf().getSubjectAlternativeNames())
                            .flatMap(Collection::stream)
                            .filter(name -> name.getFirst().equals(GeneralName.dNSName))
                            .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                            .collect(Collectors.toUnmodifiableSet());
            if (names.isEmpty()) {
                throw new CertificateAuthorityException(
                        certificateFile + ": needs a DNS name as a subject alternative name");
            }
            return new LoadedCertificate(pem, identity, names);
        } catch (CertificateParsingException e) {
            throw new CertificateAuthorityException(certificateFile + ": has unreadable names", e);
        }
    }
}
