package dev.portolan.dns.plugin.forward;

import java.io.FilterInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A socket input stream with one deadline for a whole response. A plain socket timeout restarts
 * with every read, so a slow upstream could hold a query for hours. Not thread-safe.
 */
final class DeadlineInputStream extends FilterInputStream {
    private final Socket socket;
    private long deadlineNanos = System.nanoTime();

    DeadlineInputStream(Socket socket) throws IOException {
        super(socket.getInputStream());
        this.socket = socket;
    }

    /** Sets the deadline for all subsequent reads to {@code timeout} from now. */
    void expireIn(Duration timeout) throws IOException {
        deadlineNanos = System.nanoTime() + timeout.toNanos();
        socket.setSoTimeout((int) timeout.toMillis());
    }

    @Override
    public int read() throws IOException {
        limitNextRead();
        return super.read();
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        limitNextRead();
        return super.read(buffer, offset, length);
    }

    private void limitNextRead() throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        if (millis <= 0) {
            throw new SocketTimeoutException("timed out reading the response");
        }
        socket.setSoTimeout((int) millis);
    }
}
