package dev.portolan.control.snapshot;

import dev.portolan.control.log.LogIndex;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An output stream that frames its content with the header, chunks and trailer of {@link SnapshotFormat}. Not thread-safe.
 */
final class ChunkWriter extends OutputStream {
    /**
 * The destination of the framed bytes.
 */
    interface Sink {
        /**
 * Writes all remaining bytes of an array-backed buffer.
 */
        void append(ByteBuffer part) throws IOException;
    }

    private final Sink target;
    private final LogIndex index;
    private final ByteBuffer chunk;
    private final Digest digest = new Digest();
    private int chunks;
    private long bytes;

    ChunkWriter(Sink target, LogIndex index, int chunkBytes) throws IOException {
        this.target = target;
        this.index = index;
        this.chunk = ByteBuffer.allocate(chunkBytes);
        target.append(SnapshotFormat.header(index, chunkBytes));
    }

    @Override
    public void write(int single) throws IOException {
        write(new byte[] {(byte) single}, 0, 1);
    }

    @Override
    public void write(byte[] source, int from, int length) throws IOException {
        int at = from;
        while (at < from + length) {
            int part = Math.min(chunk.remaining(), from + length - at);
            chunk.put(source, at, part);
            at += part;
            if (!chunk.hasRemaining()) {
                endChunk();
            }
        }
    }

    /**
 * Writes the last chunk and the trailer. The stream must not be used afterwards.
 */
    SnapshotManifest finish() throws IOException {
        if (chunk.position() > 0) {
            endChunk();
        }
        SnapshotManifest manifest =
                new SnapshotManifest(index, chunk.capacity(), chunks, bytes, digest.end());
        target.append(SnapshotFormat.trailer(manifest));
        return manifest;
    }

    private void endChunk() throws IOException {
        chunk.flip();
        digest.add(chunk.array(), 0, chunk.remaining());
        bytes += chunk.remaining();
        target.append(SnapshotFormat.chunkHeader(chunks, chunk));
        target.append(chunk);
        chunks++;
        chunk.clear();
    }
}
