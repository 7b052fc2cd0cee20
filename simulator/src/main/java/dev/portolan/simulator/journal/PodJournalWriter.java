package dev.portolan.simulator.journal;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/**
 * Simulates a database pod by appending lines to a claim's {@code journal.log}. Each write passes
 * the write gate, which denies it unless this cluster may write the volume.
 *
 * <p>Like a database, the writer first recovers: it truncates a torn tail and continues after the
 * last complete line. It recovers again after a denied write, because another cluster may have
 * written meanwhile. Only {@link #close} may be called from another thread.
 */
public final class PodJournalWriter implements AutoCloseable {
    public static final String FILE_NAME = "journal.log";

    private static final int TAIL_BYTES = 4096;

    private final ClusterName cluster;
    private final Namespace namespace;
    private final String claim;
    private final Path directory;
    private Optional<RandomAccessFile> file = Optional.empty();
    private long sequence;
    private long deniedCount;
    private boolean closed;

    /**
     * @param directory the claim's volume directory
     */
    public PodJournalWriter(
            ClusterName cluster, Namespace namespace, String claim, Path directory) {
        this.cluster = cluster;
        this.namespace = namespace;
        this.claim = claim;
        this.directory = directory;
    }

    /**
     * Appends one line if the gate permits it.
     *
     * @throws UncheckedIOException if the file cannot be read or written
     */
    public WriteGate.Permit append(WriteGate gate, Instant now) {
        WriteGate.Permit permit = gate.tryWrite(namespace, claim, epoch -> write(epoch, now));
        if (permit instanceof WriteGate.Denied) {
            deniedCount++;
            closeFile();
        }
        return permit;
    }

    /** Returns the number of writes that the gate denied. */
    public long deniedCount() {
        return deniedCount;
    }

    /** Closes the file. A write that is still blocked at the gate becomes a no-op. */
    @Override
    public synchronized void close() {
        closed = true;
        closeFile();
    }

    private synchronized void closeFile() {
        try {
            if (file.isPresent()) {
                file.get().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close " + directory.resolve(FILE_NAME), e);
        } finally {
            file = Optional.empty();
        }
    }

    private synchronized void write(Epoch epoch, Instant now) {
        if (closed) {
            return;
        }
        try {
            RandomAccessFile journal = file.isPresent() ? file.get() : recover();
            file = Optional.of(journal);
            String line = new JournalLine(sequence + 1, epoch, cluster, now).format() + "\n";
            journal.write(line.getBytes(StandardCharsets.UTF_8));
            sequence++;
        } catch (IOException e) {
            closeFile();
            throw new UncheckedIOException("cannot write " + directory.resolve(FILE_NAME), e);
        }
    }

    private RandomAccessFile recover() throws IOException {
        Files.createDirectories(directory);
        var journal = new RandomAccessFile(directory.resolve(FILE_NAME).toFile(), "rw");
        try {
            long start = Math.max(0, journal.length() - TAIL_BYTES);
            byte[] tail = new byte[(int) (journal.length() - start)];
            journal.seek(start);
            journal.readFully(tail);
            String text = new String(tail, StandardCharsets.ISO_8859_1);
            int end = text.lastIndexOf('\n') + 1;
            int lineStart = end == 0 ? 0 : text.lastIndexOf('\n', end - 2) + 1;
            String lastLine = end == 0 ? "" : text.substring(lineStart, end - 1);
            sequence = parseSequence(lastLine);
            journal.setLength(start + end);
            journal.seek(start + end);
            return journal;
        } catch (IOException e) {
            journal.close();
            throw e;
        }
    }

    private long parseSequence(String lastLine) throws IOException {
        Optional<JournalLine> line = JournalLine.parse(lastLine);
        if (line.isEmpty() && !lastLine.isEmpty()) {
            throw new IOException("the last line is damaged: \"" + lastLine + "\"");
        }
        return line.map(JournalLine::sequence).orElse(0L);
    }
}
