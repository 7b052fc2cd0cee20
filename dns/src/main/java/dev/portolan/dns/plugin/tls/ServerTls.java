package dev.portolan.dns.plugin.tls;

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
 * The TLS configuration of a DNS listener, with certificate rotation. On use, the files are checked for changes at most once per {@link #LOOK}. If they have become unusable, the error is logged and the last good credentials stay in use.
 * 
 * <p>Instances are equal if they have the same paths and client authentication mode. Thread-safe; methods may block on file I/O.
 */
public final class ServerTls {
    public static final Duration LOOK = Duration.ofSeconds(2);

    private static final Logger log = LoggerFactory.getLogger(ServerTls.class);

    private final List<Path> files;
    private final ClientAuthentication clients;
    private volatile Credentials credentials;
    private volatile long looked;

    /**
 * Created lazily for the first connection.
 */
    private volatile Optional<Engines> engines = Optional.empty();

    /** Guarded by this. */
    private List<FileTime> changed;

    private ServerTls(List<Path> files, ClientAuthentication clients) throws IOException {
        this.files = List.copyOf(files);
        this.clients = clients;
        this.changed = changeTimes();
        this.credentials = read();
        this.looked = System.nanoTime();
    }

    /**
 * Loads the initial credentials.
 * @param files the certificate, the key and, optionally, the CA file for client certificates
 * @throws IOException with the name of the unusable file
 */
    static ServerTls read(List<Path> files, ClientAuthentication clients) throws IOException {
        return new ServerTls(files, clients);
    }

    public ClientAuthentication clients() {
        return clients;
    }

    /**
 * Returns the credentials for the next handshake. The instance stays the same until the files change.
 */
    public Credentials current() {
        if (System.nanoTime() - looked > LOOK.toNanos()) {
            look();
        }
        return credentials;
    }

    /**
 * Creates a server-side engine with the {@link #current} credentials. The caller must release it if it is reference-counted.
 * @throws IOException if the certificate type is not supported
 */
    public SSLEngine newEngine() throws IOException {
        Credentials now = current();
        Optional<Engines> made = engines;
        if (made.isEmpty() || !made.get().credentials().equals(now)) {
            made = Optional.of(Engines.of(now, clients));
            engines = made;
        }
        return made.get().newEngine();
    }

    private synchronized void look() {
        if (System.nanoTime() - looked <= LOOK.toNanos()) {
            return;
        }
        try {
            List<FileTime> now = changeTimes();
            if (!now.equals(changed)) {
                credentials = read();
                changed = now;
                log.info("event=dns.tls.renewed certificate={}", files.getFirst());
            }
        } catch (IOException e) {
            log.error("event=dns.tls.renewal-failed detail=\"{}\"", e.getMessage());
        }
        looked = System.nanoTime();
    }

    private Credentials read() throws IOException {
        return Credentials.read(
                files.getFirst(),
                files.get(1),
                files.size() > 2 ? Optional.of(files.get(2)) : Optional.empty(),
                clients.verified());
    }

    private List<FileTime> changeTimes() throws IOException {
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
        return other instanceof ServerTls tls && files.equals(tls.files) && clients == tls.clients;
    }

    @Override
    public int hashCode() {
        return files.hashCode() * 31 + clients.hashCode();
    }

    @Override
    public String toString() {
        return "tls " + files;
    }
}
