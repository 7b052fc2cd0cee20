package dev.portolan.control.store.snapshot;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;

import dev.portolan.control.store.log.LogIndex;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An output stream that frames its content with the header, chunks and trailer of {@link
 * SnapshotFormat}. Not thread-safe.
 */
final class SnapshotOutputStream extends OutputStream {
    /** The destination of the framed bytes. */
    interface Sink {
        /** Writes all remaining bytes of an array-backed buffer. */
        void append(ByteBuffer buffer) throws IOException;
    }

    private final Sink target;
    private final LogIndex index;
    private final ByteBuffer chunk;
    private final Hasher digest = Hashing.sha256().newHasher();
    private int chunkCount;
    private long contentBytes;

    SnapshotOutputStream(Sink target, LogIndex index, int chunkBytes) throws IOException {
        this.target = target;
        this.index = index;
        this.chunk = ByteBuffer.allocate(chunkBytes);
        target.append(SnapshotFormat.header(index, chunkBytes));
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        int position = offset;
        while (position < offset + length) {
            int count = Math.min(chunk.remaining(), offset + length - position);
            chunk.put(source, position, count);
            position += count;
            if (!chunk.hasRemaining()) {
                flushChunk();
            }
        }
    }

    /** Writes the last chunk and the trailer. The stream must not be used afterwards. */
    SnapshotManifest finish() throws IOException {
        if (chunk.position() > 0) {
            flushChunk();
        }
        SnapshotManifest manifest =
                new SnapshotManifest(
                        index,
                        chunk.capacity(),
                        chunkCount,
                        contentBytes,
                        digest.hash().toString());
        target.append(SnapshotFormat.trailer(manifest));
        return manifest;
    }

    private void flushChunk() throws IOException {
        chunk.flip();
        digest.putBytes(chunk.array(), 0, chunk.remaining());
        contentBytes += chunk.remaining();
        target.append(SnapshotFormat.chunkHeader(chunkCount, chunk));
        target.append(chunk);
        chunkCount++;
        chunk.clear();
    }
}
