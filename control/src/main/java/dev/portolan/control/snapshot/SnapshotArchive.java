package dev.portolan.control.snapshot;

import dev.portolan.control.disk.DiskFile;
import dev.portolan.control.disk.Folder;
import dev.portolan.control.log.LogIndex;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;

/**
 * A snapshot outside a node's data directory, used as the container of backups. Has the same format as {@link SnapshotFiles}, but is written to any stream and read from any path. Not thread-safe.
 */
public final class SnapshotArchive implements AutoCloseable {
    private final SnapshotFile file;

    private SnapshotArchive(SnapshotFile file) {
        this.file = file;
    }

    /**
 * Writes a snapshot to {@code target} and leaves the stream open. Truncated output lacks the trailer, so {@link #open} rejects it.
 */
    public static SnapshotManifest write(
            LogIndex index, SnapshotFiles.Content content, OutputStream target) throws IOException {
        ChunkWriter.Sink sink =
                part ->
                        target.write(
                                part.array(),
                                part.arrayOffset() + part.position(),
                                part.remaining());
        ChunkWriter writer = new ChunkWriter(sink, index, SnapshotFormat.CHUNK_BYTES);
        content.writeTo(writer);
        return writer.finish();
    }

    /**
 * Opens a file and validates its header and trailer.
 * @param remedy the advice appended to error messages about damage
 * @throws SnapshotException if the file is not a complete snapshot in a supported format
 * @throws IOException if the file cannot be read
 */
    public static SnapshotArchive open(Path path, String remedy) throws IOException {
        DiskFile opened = Folder.read(path);
        try {
            return new SnapshotArchive(
                    SnapshotFile.of(opened, new Origin(path.toString(), remedy)));
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    public SnapshotManifest manifest() {
        return file.manifest();
    }

    /**
 * Returns a stream of the content. Each chunk is verified before it is returned, and the digest at the end of the stream; a mismatch throws {@link SnapshotException}.
 */
    public InputStream content() {
        return file.content();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
