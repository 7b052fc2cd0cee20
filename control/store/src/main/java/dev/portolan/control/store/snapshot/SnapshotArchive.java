package dev.portolan.control.store.snapshot;

import dev.portolan.control.raft.disk.DiskFile;
import dev.portolan.control.raft.disk.LocalDisk;
import dev.portolan.control.store.log.LogIndex;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * A snapshot outside a node's data directory, used as the container of backups. Has the same format
 * as {@link SnapshotDirectory}, but is written to any stream and read from any path. Not
 * thread-safe.
 */
public final class SnapshotArchive implements AutoCloseable {
    private final SnapshotFileReader reader;

    private SnapshotArchive(SnapshotFileReader reader) {
        this.reader = reader;
    }

    /**
     * Writes a snapshot to {@code target} and leaves the stream open. Truncated output lacks the
     * trailer, so {@link #open} rejects it.
     */
    public static SnapshotManifest write(
            LogIndex index, SnapshotDirectory.ContentWriter content, OutputStream target)
            throws IOException {
        SnapshotOutputStream.Sink sink =
                buffer ->
                        target.write(
                                buffer.array(),
                                buffer.arrayOffset() + buffer.position(),
                                buffer.remaining());
        SnapshotOutputStream writer =
                new SnapshotOutputStream(sink, index, SnapshotFormat.CHUNK_BYTES);
        content.writeTo(writer);
        return writer.finish();
    }

    /**
     * Opens a file and validates its header and trailer.
     *
     * @param remedy the advice appended to error messages about damage
     * @throws SnapshotException if the file is not a complete snapshot in a supported format
     * @throws IOException if the file cannot be read
     */
    public static SnapshotArchive open(Path path, String remedy) throws IOException {
        DiskFile diskFile = LocalDisk.openReadOnly(path);
        try {
            return new SnapshotArchive(
                    SnapshotFileReader.open(
                            diskFile, new SnapshotErrorContext(path.toString(), remedy)));
        } catch (IOException | RuntimeException e) {
            diskFile.close();
            throw e;
        }
    }

    /**
     * Returns a stream of the content. Each chunk is verified before it is returned, and the digest
     * at the end of the stream; a mismatch throws {@link SnapshotException}.
     */
    public InputStream content() {
        return reader.content();
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
