package dev.portolan.dns.catalog;

import dev.portolan.discovery.catalog.CatalogCodec;
import dev.portolan.discovery.catalog.ServiceCatalog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * An on-disk copy of the latest service catalog, the snapshot of all exported services. The copy
 * lets a name server start while the control cluster is unreachable. A background thread replaces
 * the file atomically, at most once per {@link #WRITE_INTERVAL}.
 *
 * <p>The file consists of a magic string, length-prefixed chunks, the terminator -1 and a CRC-32C.
 * The modification time records when the content was last confirmed to be up to date.
 */
public final class CatalogCacheFile implements AutoCloseable {
    static final Duration WRITE_INTERVAL = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(CatalogCacheFile.class);
    private static final byte[] MAGIC = "portolan names\n".getBytes(StandardCharsets.US_ASCII);
    private static final int BUFFER_BYTES = 1 << 16;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(20);

    private final Path file;
    private final Semaphore changed = new Semaphore(0);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread writerThread =
            Thread.ofVirtual().name("dns-catalog-file").unstarted(this::run);
    private volatile @Nullable ServiceCatalog latest;
    private volatile @Nullable ServiceCatalog written;

    /** The {@link System#nanoTime} at which the modification time was last set. */
    private volatile long touchedAtNanos = System.nanoTime() - WRITE_INTERVAL.toNanos();

    private CatalogCacheFile(Path file) {
        this.file = file;
    }

    /** Starts the writer thread. The file need not exist. */
    public static CatalogCacheFile open(Path file) {
        var cacheFile = new CatalogCacheFile(file);
        cacheFile.writerThread.start();
        return cacheFile;
    }

    /**
     * Returns the stored catalog, or empty if the file is missing or corrupt. Corruption is logged.
     */
    public Optional<ServiceCatalog> read() {
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        CRC32C checksum = new CRC32C();
        try (var in =
                new DataInputStream(
                        new CheckedInputStream(
                                new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES),
                                checksum))) {
            if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
                throw new IOException("not a catalog cache file");
            }
            ServiceCatalog catalog = CatalogCodec.read(() -> readChunk(in));
            if (in.readInt() != -1 || (int) checksum.getValue() != in.readInt()) {
                throw new IOException("checksum mismatch");
            }
            return Optional.of(catalog);
        } catch (IOException | RuntimeException e) {
            // Corrupt data can cause any exception. None is fatal, because the file is only a
            // cache.
            LOG.warn("event=dns-state-unreadable file={} cause=\"{}\"", file, e.toString());
            return Optional.empty();
        }
    }

    private static byte[] readChunk(DataInputStream in) {
        try {
            int length = in.readInt();
            byte[] chunk = in.readNBytes(Math.max(0, length));
            if (chunk.length != length) {
                throw new EOFException("the file is truncated");
            }
            return chunk;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the time since the content was last confirmed, or zero if that is unknown. */
    public Duration age(Instant now) {
        try {
            Instant modifiedAt = Files.getLastModifiedTime(file).toInstant();
            Duration age = Duration.between(modifiedAt, now);
            return age.isNegative() ? Duration.ZERO : age;
        } catch (IOException e) {
            LOG.debug("event=dns-state-age file={} cause=\"{}\"", file, e.toString());
            return Duration.ZERO;
        }
    }

    /**
     * Records that the catalog last passed to {@link #scheduleWrite} is up to date, provided that
     * it has been written. Rate-limited, so frequent calls are cheap.
     */
    public void confirm(Instant now) {
        long nanos = System.nanoTime();
        if (nanos - touchedAtNanos < WRITE_INTERVAL.toNanos()
                || latest == null
                || latest != written) {
            return;
        }
        touchedAtNanos = nanos;
        try {
            Files.setLastModifiedTime(file, FileTime.from(now));
        } catch (IOException e) {
            LOG.debug("event=dns-state-unmarked file={} cause=\"{}\"", file, e.toString());
        }
    }

    /** Queues a catalog for writing, replacing any that is still queued. */
    public void scheduleWrite(ServiceCatalog catalog) {
        latest = catalog;
        changed.release();
    }

    private void run() {
        try {
            boolean closed = false;
            while (!closed) {
                changed.acquire();
                changed.drainPermits();
                writeLatest();
                closed = closing.await(WRITE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            }
            writeLatest();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Writes the latest catalog unless it is already on disk. Failures are only logged. */
    private void writeLatest() {
        ServiceCatalog catalog = latest;
        if (catalog == null || catalog == written) {
            return;
        }
        Path temporary = file.resolveSibling(file.getFileName() + ".next");
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.deleteIfExists(temporary);
            Files.createFile(
                    temporary,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            write(catalog, temporary);
            Files.move(
                    temporary,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            written = catalog;
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("event=dns-state-unwritten file={} cause=\"{}\"", file, e.toString());
        }
    }

    private static void write(ServiceCatalog catalog, Path target) throws IOException {
        CRC32C checksum = new CRC32C();
        try (var out =
                new DataOutputStream(
                        new CheckedOutputStream(
                                new BufferedOutputStream(
                                        Files.newOutputStream(target), BUFFER_BYTES),
                                checksum))) {
            out.write(MAGIC);
            CatalogCodec.write(
                    catalog,
                    chunk -> {
                        try {
                            out.writeInt(chunk.length);
                            out.write(chunk);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
            out.writeInt(-1);
            out.writeInt((int) checksum.getValue());
        }
    }

    /** Flushes the latest catalog, waiting at most {@link #CLOSE_TIMEOUT}. */
    @Override
    public void close() {
        closing.countDown();
        changed.release();
        try {
            if (!writerThread.join(CLOSE_TIMEOUT)) {
                LOG.warn("event=dns-state-unwritten file={} cause=\"timed out\"", file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
