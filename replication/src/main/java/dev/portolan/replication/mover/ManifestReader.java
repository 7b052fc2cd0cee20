package dev.portolan.replication.mover;

import dev.portolan.replication.generation.Manifest;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;

/**
 * Reassembles the manifest of one transfer from its frames, and reserves its size in the receiver's memory budget until closed. Not thread-safe.
 */
final class ManifestReader implements AutoCloseable {
    /**
 * Manifests up to this size bypass the budget, so that a huge volume cannot block small ones.
 */
    private static final int SMALL_BYTES = 4 << 20;

    private final Semaphore freeBytes;
    private int reservedBytes;

    ManifestReader(Semaphore freeBytes) {
        this.freeBytes = freeBytes;
    }

    /**
     * Returns the manifest's bytes. Call it once.
     *
     * @throws RefusedException if other transfers hold the memory
     */
    byte[] read(DataInputStream in) throws IOException {
        byte[] payload = Frame.expect(in, Frame.Type.MANIFEST).payload();
        int total = announcedBytes(payload);
        reserve(total);
        var bytes = new ByteArrayOutputStream();
        while (true) {
            bytes.write(payload, Integer.BYTES, payload.length - Integer.BYTES);
            if (bytes.size() >= total) {
                return bytes.toByteArray();
            }
            payload = Frame.expect(in, Frame.Type.MANIFEST).payload();
            if (announcedBytes(payload) != total) {
                throw new IOException("a manifest of " + total + " bytes changes its size");
            }
        }
    }

    private static int announcedBytes(byte[] payload) throws IOException {
        int total = payload.length > Integer.BYTES ? ByteBuffer.wrap(payload).getInt() : -1;
        if (total < 0 || total > Manifest.LARGEST) {
            throw new IOException("invalid manifest size: " + total + " bytes");
        }
        return total;
    }

    private void reserve(int total) throws RefusedException {
        if (total <= SMALL_BYTES) {
            return;
        }
        if (!freeBytes.tryAcquire(total)) {
            throw new RefusedException(
                    "no memory for a manifest of " + total + " bytes until other transfers end");
        }
        reservedBytes = total;
    }

    @Override
    public void close() {
        freeBytes.release(reservedBytes);
        reservedBytes = 0;
    }
}
