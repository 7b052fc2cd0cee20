package dev.portolan.dns.socket;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * An unencrypted {@link NonBlockingStream} on a non-blocking channel. Queues the bytes that the
 * socket does not accept.
 */
public final class PlaintextStream implements NonBlockingStream {
    /** The channel, and the objects that serve it. */
    private static final int FIXED_BYTES = 2 << 10;

    private final SocketChannel channel;
    private final Queue<ByteBuffer> unsent = new ArrayDeque<>();

    public PlaintextStream(SocketChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read(ByteBuffer destination) throws IOException {
        return channel.read(destination);
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        if (unsent.isEmpty()) {
            channel.write(bytes);
        }
        if (bytes.hasRemaining()) {
            unsent.add(ByteBuffer.allocate(bytes.remaining()).put(bytes).flip());
        }
    }

    @Override
    public boolean flush() throws IOException {
        for (ByteBuffer next = unsent.peek(); next != null; next = unsent.peek()) {
            channel.write(next);
            if (next.hasRemaining()) {
                return false;
            }
            unsent.remove();
        }
        return true;
    }

    @Override
    public long retainedBytes() {
        long bytes = FIXED_BYTES;
        for (ByteBuffer queued : unsent) {
            bytes += queued.capacity();
        }
        return bytes;
    }

    @Override
    public void shutdown() {}
}
