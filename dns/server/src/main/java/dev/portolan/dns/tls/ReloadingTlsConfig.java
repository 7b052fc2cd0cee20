package dev.portolan.dns.tls;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLEngine;

/**
 * The TLS configuration of a DNS listener, with certificate rotation. On use, the files are checked
 * for changes at most once per {@link #RELOAD_INTERVAL}. If they have become unusable, the error is
 * logged and the last good credentials stay in use.
 *
 * <p>Instances are equal if they have the same paths and client authentication mode. Thread-safe;
 * methods may block on file I/O.
 */
public final class ReloadingTlsConfig {
    public static final Duration RELOAD_INTERVAL = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(ReloadingTlsConfig.class);

    private final List<Path> files;
    private final TlsClientAuthMode clientAuth;
    private volatile DnsTlsCredentials credentials;
    private volatile long checkedAtNanos;

    /** Created lazily for the first connection. */
    private volatile Optional<TlsEngineFactory> engineFactory = Optional.empty();

    /** Guarded by this. */
    private List<FileTime> loadedFileTimes;

    private ReloadingTlsConfig(List<Path> files, TlsClientAuthMode clientAuth) throws IOException {
        this.files = List.copyOf(files);
        this.clientAuth = clientAuth;
        this.loadedFileTimes = modificationTimes();
        this.credentials = loadCredentials();
        this.checkedAtNanos = System.nanoTime();
    }

    /**
     * Loads the initial credentials.
     *
     * @param files the certificate, the key and, optionally, the CA file for client certificates
     * @throws IOException with the name of the unusable file
     */
    public static ReloadingTlsConfig load(List<Path> files, TlsClientAuthMode clientAuth)
            throws IOException {
        return new ReloadingTlsConfig(files, clientAuth);
    }

    public TlsClientAuthMode clientAuth() {
        return clientAuth;
    }

    /**
     * Returns the credentials for the next handshake. The instance stays the same until the files
     * change.
     */
    public DnsTlsCredentials current() {
        if (System.nanoTime() - checkedAtNanos > RELOAD_INTERVAL.toNanos()) {
            reloadIfChanged();
        }
        return credentials;
    }

    /**
     * Creates a server-side engine with the {@link #current} credentials. The caller must release
     * it if it is reference-counted.
     *
     * @throws IOException if the certificate type is not supported
     */
    public SSLEngine newEngine() throws IOException {
        DnsTlsCredentials latest = current();
        Optional<TlsEngineFactory> factory = engineFactory;
        if (factory.isEmpty() || !factory.get().credentials().equals(latest)) {
            factory = Optional.of(TlsEngineFactory.of(latest, clientAuth));
            engineFactory = factory;
        }
        return factory.get().newEngine();
    }

    private synchronized void reloadIfChanged() {
        if (System.nanoTime() - checkedAtNanos <= RELOAD_INTERVAL.toNanos()) {
            return;
        }
        try {
            List<FileTime> fileTimes = modificationTimes();
            if (!fileTimes.equals(loadedFileTimes)) {
                credentials = loadCredentials();
                loadedFileTimes = fileTimes;
                log.info("event=dns-tls-renewed certificate={}", files.getFirst());
            }
        } catch (IOException e) {
            log.error("event=dns-tls-renewal-failed detail=\"{}\"", e.getMessage());
        }
        checkedAtNanos = System.nanoTime();
    }

    private DnsTlsCredentials loadCredentials() throws IOException {
        return DnsTlsCredentials.read(
                files.getFirst(),
                files.get(1),
                files.size() > 2 ? Optional.of(files.get(2)) : Optional.empty(),
                clientAuth.verified());
    }

    private List<FileTime> modificationTimes() throws IOException {
        List<FileTime> times = new ArrayList<>();
        for (Path file : files) {
            if (!Files.exists(file)) {
                throw new IOException(file + ": No such file");
            }
            times.add(Files.getLastModifiedTime(file));
        }
        return times;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ReloadingTlsConfig tls
                && files.equals(tls.files)
                && clientAuth == tls.clientAuth;
    }

    @Override
    public int hashCode() {
        return files.hashCode() * 31 + clientAuth.hashCode();
    }

    @Override
    public String toString() {
        return "tls " + files;
    }
}
