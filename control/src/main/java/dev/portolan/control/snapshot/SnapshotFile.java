package dev.portolan.control.snapshot;

import dev.portolan.control.disk.DiskFile;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * A reader for one snapshot file that returns only data whose checksum it has verified. Not thread-safe.
 */
final class SnapshotFile implements AutoCloseable {
    private final DiskFile file;
    private final Origin where;
    private final SnapshotManifest manifest;

    private SnapshotFile(DiskFile file, Origin where, SnapshotManifest manifest) {
        this.file = file;
        this.where = where;
        this.manifest = manifest;
    }

    /**
 * Validates the file's header, trailer and size.
 * @throws SnapshotException if the file is damaged or in an unsupported format
 */
    static SnapshotFile of(DiskFile file, Origin where) throws IOException {
        long size = file.size();
        if (size < SnapshotFormat.HEADER_BYTES + SnapshotFormat.TRAILER_BYTES) {
            throw where.damaged("is too short (" + size + " bytes)");
        }
        SnapshotFormat.Header header =
                SnapshotFormat.readHeader(part(file, 0, SnapshotFormat.HEADER_BYTES), where);
        ByteBuffer trailer =
                part(file, size - SnapshotFormat.TRAILER_BYTES, SnapshotFormat.TRAILER_BYTES);
        SnapshotManifest manifest;
        try {
            manifest = SnapshotFormat.readTrailer(trailer, header, where);
        } catch (IllegalArgumentException e) {
            throw where.damaged("has an inconsistent trailer: " + e.getMessage());
        }
        if (manifest.fileBytes() != size) {
            throw where.damaged("has " + size + " bytes instead of " + manifest.fileBytes());
        }
        return new SnapshotFile(file, where, manifest);
    }

    SnapshotManifest manifest() {
        return manifest;
    }

    /**
 * Returns the content of a chunk.
 * @throws SnapshotException if the chunk does not exist or is damaged
 */
    byte[] chunk(int number) throws IOException {
        if (number < 0 || number >= manifest.chunks()) {
            throw new SnapshotException(
                    where + " has chunks 0 to " + (manifest.chunks() - 1) + ", not " + number);
        }
        long offset = SnapshotFormat.offset(number, manifest.chunkBytes());
        int length = manifest.lengthOf(number);
        ByteBuffer chunk = part(file, offset, SnapshotFormat.CHUNK_HEADER_BYTES + length);
        int writtenNumber = chunk.getInt();
        int writtenLength = chunk.getInt();
        int checksum = chunk.getInt();
        if (writtenNumber != number
                || writtenLength != length
                || checksum != SnapshotFormat.checksum(number, chunk)) {
            throw where.damaged(
                    "is damaged in chunk "
                            + number
                            + " of "
                            + manifest.chunks()
                            + ", at bytes "
                            + offset
                            + " to "
                            + (offset + SnapshotFormat.CHUNK_HEADER_BYTES + length - 1));
        }
        byte[] content = new byte[length];
        chunk.get(content);
        return content;
    }

    /**
 * Returns a stream of the content that verifies each chunk before returning it, and the digest at the end.
 */
    InputStream content() {
        return new Content();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static ByteBuffer part(DiskFile file, long offset, int length) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(length);
        try {
            file.read(part, offset);
        } catch (EOFException e) {
            throw new IOException("unexpected end of file", e);
        }
        return part.flip();
    }

    private final class Content extends InputStream {
        private final Digest digest = new Digest();
        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private int next;
        private boolean over;

        @Override
        public int read() throws IOException {
            return fill() ? chunk.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, chunk.remaining());
            chunk.get(target, from, count);
            return count;
        }

        /**
 * Loads the next chunk if necessary. Returns false at the end of the content.
 */
        private boolean fill() throws IOException {
            if (!chunk.hasRemaining() && next < manifest.chunks()) {
                byte[] content = chunk(next);
                next++;
                digest.add(content);
                chunk = ByteBuffer.wrap(content);
            }
            if (!chunk.hasRemaining() && !over) {
                over = true;
                if (!digest.end().equals(manifest.digest())) {
                    throw where.damaged("does not match its SHA-256 digest");
                }
            }
            return chunk.hasRemaining();
        }
    }
}
