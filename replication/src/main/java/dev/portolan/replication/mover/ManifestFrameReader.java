package dev.portolan.replication.mover;

import dev.portolan.replication.generation.GenerationManifest;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * Reassembles the manifest of one transfer from its frames, and reserves its size in the receiver's
 * memory budget until closed. Not thread-safe.
 */
final class ManifestFrameReader implements AutoCloseable {
    /**
     * Manifests up to this size bypass the budget, so that a huge volume cannot block small ones.
     */
    private static final int MAX_UNBUDGETED_BYTES = 4 << 20;

    private final Semaphore freeBytes;
    private int reservedBytes;

    ManifestFrameReader(Semaphore freeBytes) {
        this.freeBytes = freeBytes;
    }

    /**
     * Returns the manifest's bytes. Call it once.
     *
     * @throws TransferRefusedException if other transfers hold the memory
     */
    byte[] read(DataInputStream in) throws IOException {
        byte[] payload = MoverFrame.expect(in, MoverFrame.Type.MANIFEST).payload();
        int totalBytes = announcedBytes(payload);
        reserve(totalBytes);
        var bytes = new ByteArrayOutputStream();
        while (true) {
            bytes.write(payload, Integer.BYTES, payload.length - Integer.BYTES);
            if (bytes.size() >= totalBytes) {
                return bytes.toByteArray();
            }
            payload = MoverFrame.expect(in, MoverFrame.Type.MANIFEST).payload();
            if (announcedBytes(payload) != totalBytes) {
                throw new IOException("a manifest of " + totalBytes + " bytes changes its size");
            }
        }
    }

    private static int announcedBytes(byte[] payload) throws IOException {
        int totalBytes = payload.length > Integer.BYTES ? ByteBuffer.wrap(payload).getInt() : -1;
        if (totalBytes < 0 || totalBytes > GenerationManifest.MAX_BYTES) {
            throw new IOException("invalid manifest size: " + totalBytes + " bytes");
        }
        return totalBytes;
    }

    private void reserve(int totalBytes) throws TransferRefusedException {
        if (totalBytes <= MAX_UNBUDGETED_BYTES) {
            return;
        }
        if (!freeBytes.tryAcquire(totalBytes)) {
            throw new TransferRefusedException(
                    "no memory for a manifest of "
                            + totalBytes
                            + " bytes until other transfers end");
        }
        reservedBytes = totalBytes;
    }

    @Override
    public void close() {
        freeBytes.release(reservedBytes);
        reservedBytes = 0;
    }
}
