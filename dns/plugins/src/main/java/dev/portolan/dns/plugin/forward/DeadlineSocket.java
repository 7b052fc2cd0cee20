package dev.portolan.dns.plugin.forward;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;

/**
 * A socket whose timeout is one deadline for all later reads, including those of a TLS socket on
 * top of it. A plain timeout restarts with every byte, so a slow upstream could hold a query for
 * hours. Not thread-safe.
 */
final class DeadlineSocket extends Socket {
    private long deadlineNanos = System.nanoTime();

    /** Sets the deadline to that many milliseconds from now. */
    @Override
    public void setSoTimeout(int millis) throws SocketException {
        super.setSoTimeout(millis);
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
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
        };
    }

    private void limitNextRead() throws IOException {
        long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        if (millis <= 0) {
            throw new SocketTimeoutException("timed out reading the response");
        }
        super.setSoTimeout((int) millis);
    }
}
