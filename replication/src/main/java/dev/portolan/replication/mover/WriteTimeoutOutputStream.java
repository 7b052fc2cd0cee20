package dev.portolan.replication.mover;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/**
 * A socket output stream that closes the socket if a write exceeds a timeout. Java sockets time out
 * only on reads, so a peer that stops reading would otherwise block a transfer forever. For one
 * writer thread.
 */
final class WriteTimeoutOutputStream extends FilterOutputStream {
    private static final Logger LOG = LoggerFactory.getLogger(WriteTimeoutOutputStream.class);

    private final Socket socket;
    private final Duration timeout;
    private final Thread watchdog;

    /** The start of the latest write. Meaningful only while {@link #writing} is true. */
    private volatile long writeStartNanos;

    private volatile boolean writing;
    private volatile boolean expired;

    /** Wraps the stream of a TLS connection, whose underlying plain socket is {@code socket}. */
    WriteTimeoutOutputStream(OutputStream out, Socket socket, Duration timeout) {
        super(out);
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException(
                    "the write timeout must be positive, not " + timeout);
        }
        this.socket = socket;
        this.timeout = timeout;
        watchdog = Thread.ofVirtual().name("write-deadline").start(this::runWatchdog);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        writeStartNanos = System.nanoTime();
        writing = true;
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            if (expired) {
                var timedOut =
                        new SocketTimeoutException(
                                "write timed out: the peer has not read for "
                                        + timeout.toSeconds()
                                        + " s");
                timedOut.initCause(e);
                throw timedOut;
            }
            throw e;
        } finally {
            writing = false;
        }
    }

    private void runWatchdog() {
        try {
            while (true) {
                Thread.sleep(timeout.dividedBy(4));
                if (writing && System.nanoTime() - writeStartNanos > timeout.toNanos()) {
                    expired = true;
                    socket.close();
                    return;
                }
            }
        } catch (InterruptedException e) {
            // The stream was closed.
        } catch (IOException e) {
            LOG.warn("event=stalled-connection-not-closed reason=\"{}\"", e.getMessage());
        }
    }

    /** Stops the watchdog and leaves the socket open. */
    @Override
    public void close() {
        watchdog.interrupt();
    }
}
