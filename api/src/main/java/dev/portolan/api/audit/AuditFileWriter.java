package dev.portolan.api.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Appends audit events to a file on a background thread, and rotates it to {@code FILE.1}, {@code
 * FILE.2} and so on. If the queue or the disk is full, the line is dropped and counted, so that the
 * API keeps serving. Lines are not fsynced. Thread-safe.
 */
public final class AuditFileWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditFileWriter.class);
    private static final int MAX_QUEUED_BYTES = 32 << 20;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Path path;
    private final long maxBytes;
    private final int maxBackups;
    private final Semaphore freeQueueBytes = new Semaphore(MAX_QUEUED_BYTES);
    private final AtomicLong droppedLines = new AtomicLong();
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("audit-writer").factory());

    /**
     * @throws IOException if the file cannot be written
     */
    public AuditFileWriter(Path path, long maxBytes, int maxBackups) throws IOException {
        this.path = path.toAbsolutePath();
        this.maxBytes = maxBytes;
        this.maxBackups = maxBackups;
        Files.createDirectories(this.path.resolveSibling(""));
        open().close();
    }

    /** Queues a line, which must not include the line terminator. Never blocks. */
    public void append(String line) {
        byte[] bytes = (line + "\n").getBytes(UTF_8);
        if (!freeQueueBytes.tryAcquire(bytes.length)) {
            drop("the write queue is full");
            return;
        }
        try {
            writer.execute(() -> write(bytes));
        } catch (RejectedExecutionException e) {
            drop("the log is closed");
        }
    }

    /** Returns the number of lines dropped since this writer was created. */
    public long droppedLines() {
        return droppedLines.get();
    }

    /** Opens the file for each line, so that the log recovers when the file is moved or deleted. */
    private void write(byte[] line) {
        try {
            long size = path.toFile().length();
            if (size > 0 && size + line.length > maxBytes) {
                rotate();
            }
            try (OutputStream out = open()) {
                out.write(line);
            }
        } catch (IOException e) {
            drop(e.toString());
        } finally {
            freeQueueBytes.release(line.length);
        }
    }

    private OutputStream open() throws IOException {
        return Channels.newOutputStream(
                Files.newByteChannel(
                        path,
                        Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------"))));
    }

    private void rotate() throws IOException {
        for (int number = maxBackups; number > 0; number--) {
            Path newer = number == 1 ? path : Path.of(path + "." + (number - 1));
            if (Files.exists(newer)) {
                Files.move(
                        newer, Path.of(path + "." + number), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    private void drop(String reason) {
        long total = droppedLines.incrementAndGet();
        if (Long.bitCount(total) == 1) { // Log at powers of two to avoid a flood.
            LOG.error("event=audit-events-dropped total={} reason=\"{}\"", total, reason);
        }
    }

    /** Waits up to five seconds for queued lines to be written, and drops the rest. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                writer.shutdownNow().forEach(_ -> drop("the log is closed"));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
