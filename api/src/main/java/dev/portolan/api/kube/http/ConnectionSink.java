package dev.portolan.api.kube.http;

import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.protocol.WatchEventSource;

import io.vertx.core.Future;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A sink that writes a streamed response one chunk at a time, within the user's flow-control limit
 * on buffered bytes.
 */
final class ConnectionSink implements WatchEventSource.Sink {
    private final RequestPermit permit;
    private final ResponseWriter writer;
    private final Function<byte[], Future<?>> transport;
    private final Object lock = new Object();
    private boolean closed;
    private @Nullable Runnable closeAction;

    /**
     * Creates the sink.
     *
     * @param transport writes one chunk; called on the event loop
     */
    ConnectionSink(
            RequestPermit permit, ResponseWriter writer, Function<byte[], Future<?>> transport) {
        this.permit = permit;
        this.writer = writer;
        this.transport = transport;
    }

    @Override
    public boolean send(Supplier<Optional<byte[]>> encoder) throws InterruptedException {
        Optional<byte[]> chunk =
                permit.encode(
                        () -> isClosed() ? Optional.empty() : encoder.get(), bytes -> bytes.length);
        if (chunk.isEmpty()) {
            return !isClosed();
        }
        try {
            return writer.write(() -> transport.apply(chunk.get()));
        } finally {
            permit.releaseOutput(chunk.get().length);
        }
    }

    @Override
    public void sendLast(byte[] event) throws InterruptedException {
        if (!isClosed()) {
            writer.write(() -> transport.apply(event));
        }
    }

    @Override
    public void onClose(Runnable action) {
        boolean alreadyClosed;
        synchronized (lock) {
            closeAction = action;
            alreadyClosed = closed;
        }
        if (alreadyClosed) {
            action.run();
        }
    }

    /** Marks the connection as closed and runs the close action once. */
    void close() {
        Runnable action;
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            action = closeAction;
        }
        if (action != null) {
            action.run();
        }
    }

    private boolean isClosed() {
        synchronized (lock) {
            return closed;
        }
    }
}
