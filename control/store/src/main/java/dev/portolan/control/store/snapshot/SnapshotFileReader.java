package dev.portolan.control.store.snapshot;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import dev.portolan.control.raft.disk.DiskFile;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * A reader for one snapshot file that returns only data whose checksum it has verified. Not
 * thread-safe.
 */
final class SnapshotFileReader implements AutoCloseable {
    private final DiskFile file;
    private final SnapshotErrorContext errorContext;
    private final SnapshotManifest manifest;

    private SnapshotFileReader(
            DiskFile file, SnapshotErrorContext errorContext, SnapshotManifest manifest) {
        this.file = file;
        this.errorContext = errorContext;
        this.manifest = manifest;
    }

    /**
     * Validates the file's header, trailer and size.
     *
     * @throws SnapshotException if the file is damaged or in an unsupported format
     */
    static SnapshotFileReader open(DiskFile file, SnapshotErrorContext errorContext)
            throws IOException {
        long size = file.size();
        if (size < SnapshotFormat.HEADER_BYTES + SnapshotFormat.TRAILER_BYTES) {
            throw errorContext.damaged("is too short (" + size + " bytes)");
        }
        SnapshotFormat.Header header =
                SnapshotFormat.readHeader(
                        readRange(file, 0, SnapshotFormat.HEADER_BYTES), errorContext);
        ByteBuffer trailer =
                readRange(file, size - SnapshotFormat.TRAILER_BYTES, SnapshotFormat.TRAILER_BYTES);
        SnapshotManifest manifest;
        try {
            manifest = SnapshotFormat.readTrailer(trailer, header, errorContext);
        } catch (IllegalArgumentException e) {
            throw errorContext.damaged("has an inconsistent trailer: " + e.getMessage());
        }
        if (manifest.fileBytes() != size) {
            throw errorContext.damaged("has " + size + " bytes instead of " + manifest.fileBytes());
        }
        return new SnapshotFileReader(file, errorContext, manifest);
    }

    SnapshotManifest manifest() {
        return manifest;
    }

    /**
     * Returns the content of a chunk.
     *
     * @throws SnapshotException if the chunk does not exist or is damaged
     */
    byte[] readChunk(int number) throws IOException {
        if (number < 0 || number >= manifest.chunks()) {
            throw new SnapshotException(
                    errorContext
                            + " has chunks 0 to "
                            + (manifest.chunks() - 1)
                            + ", not "
                            + number);
        }
        long offset = SnapshotFormat.chunkOffset(number, manifest.chunkBytes());
        int length = manifest.chunkLength(number);
        ByteBuffer chunk = readRange(file, offset, SnapshotFormat.CHUNK_HEADER_BYTES + length);
        int writtenNumber = chunk.getInt();
        int writtenLength = chunk.getInt();
        int checksum = chunk.getInt();
        if (writtenNumber != number
                || writtenLength != length
                || checksum != SnapshotFormat.chunkChecksum(number, chunk)) {
            throw errorContext.damaged(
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
     * Returns a stream of the content that verifies each chunk before returning it, and the digest
     * at the end.
     */
    InputStream content() {
        return new VerifyingStream();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private static ByteBuffer readRange(DiskFile file, long offset, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(length);
        try {
            file.read(buffer, offset);
        } catch (EOFException e) {
            throw new IOException("unexpected end of file", e);
        }
        return buffer.flip();
    }

    private final class VerifyingStream extends InputStream {
        private final Hasher digest = Hashing.sha256().newHasher();
        private ByteBuffer chunk = ByteBuffer.allocate(0);
        private int nextChunk;
        private boolean digestChecked;

        @Override
        public int read() throws IOException {
            return fill() ? chunk.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, chunk.remaining());
            chunk.get(target, offset, count);
            return count;
        }

        /** Loads the next chunk if necessary. Returns false at the end of the content. */
        private boolean fill() throws IOException {
            if (!chunk.hasRemaining() && nextChunk < manifest.chunks()) {
                byte[] content = readChunk(nextChunk);
                nextChunk++;
                digest.putBytes(content);
                chunk = ByteBuffer.wrap(content);
            }
            if (!chunk.hasRemaining() && !digestChecked) {
                digestChecked = true;
                if (!digest.hash().toString().equals(manifest.digest())) {
                    throw errorContext.damaged("does not match its SHA-256 digest");
                }
            }
            return chunk.hasRemaining();
        }
    }
}
