package dev.portolan.replication.mover;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.LongSupplier;

/** An output stream that obeys a bandwidth limit, which may change at any time. For one thread. */
final class ThrottledOutputStream extends FilterOutputStream {
    private static final int SLICES_PER_SECOND = 20;

    /** The unused time that later writes may make up for, since sleeps run long. */
    private static final long MAX_CREDIT_NANOS = Duration.ofMillis(50).toNanos();

    private final LongSupplier bytesPerSecond;
    private long dueNanos = System.nanoTime();

    /** Creates a stream that is unlimited while {@code bytesPerSecond} is zero. */
    ThrottledOutputStream(OutputStream out, LongSupplier bytesPerSecond) {
        super(out);
        this.bytesPerSecond = bytesPerSecond;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int written = 0;
        while (written < length) {
            long rate = bytesPerSecond.getAsLong();
            int slice = length - written;
            if (rate > 0) {
                slice = Math.clamp(rate / SLICES_PER_SECOND, 1, slice);
                pace(slice * 1_000_000_000L / rate);
            }
            out.write(bytes, offset + written, slice);
            written += slice;
        }
    }

    private void pace(long costNanos) throws InterruptedIOException {
        long now = System.nanoTime();
        long waitNanos = Math.max(dueNanos - now, -MAX_CREDIT_NANOS) + costNanos;
        dueNanos = now + waitNanos;
        try {
            Thread.sleep(Duration.ofNanos(waitNanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for bandwidth");
        }
    }
}
