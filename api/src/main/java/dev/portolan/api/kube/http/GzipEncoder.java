package dev.portolan.api.kube.http;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * A gzip compressor for one response, fed chunk by chunk. Like Kubernetes, it uses the fastest
 * level. Not thread-safe.
 */
final class GzipEncoder implements AutoCloseable {
    /** Smaller responses are not compressed, as in Kubernetes. */
    static final int MIN_BYTES = 128 * 1024;

    private final BestSpeedGzipStream gzip;

    GzipEncoder() {
        try {
            gzip = new BestSpeedGzipStream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Compresses a chunk and returns the output that is ready so far. */
    byte[] encode(byte[] chunk, boolean isLast) {
        try {
            gzip.write(chunk);
            if (isLast) {
                gzip.finish();
            }
            return gzip.drain();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        gzip.close();
    }

    private static final class BestSpeedGzipStream extends GZIPOutputStream {
        BestSpeedGzipStream() throws IOException {
            super(new ByteArrayOutputStream(), 8192);
            def.setLevel(Deflater.BEST_SPEED);
        }

        /**
         * Returns the pending output and replaces the buffer, so that a stalled response does not
         * retain a large one.
         */
        byte[] drain() {
            byte[] ready = ((ByteArrayOutputStream) out).toByteArray();
            out = new ByteArrayOutputStream();
            return ready;
        }

        @Override
        public void close() {
            def.end();
        }
    }
}
