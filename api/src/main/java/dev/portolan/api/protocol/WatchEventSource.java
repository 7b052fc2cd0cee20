package dev.portolan.api.protocol;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The producer of a watch response. Each source runs on its own virtual thread until the stream
 * ends.
 */
@FunctionalInterface
public interface WatchEventSource {
    /**
     * Sends events until the watch ends or the sink is closed.
     *
     * @throws InterruptedException if the server shuts down
     */
    void run(Sink sink) throws InterruptedException;

    /** The destination of watch events: a chunked HTTP response or a WebSocket. */
    interface Sink {
        /**
         * Sends one event, given as JSON without a newline, and blocks until it is written.
         *
         * @return false if the client has disconnected or the write timed out, which ends the
         *     stream
         */
        default boolean send(byte[] event) throws InterruptedException {
            return send(() -> Optional.of(event));
        }

        /**
         * As {@link #send(byte[])}, but encodes the event only once there is memory for it.
         *
         * @param encoder must not block; returns empty to skip the event
         */
        boolean send(Supplier<Optional<byte[]>> encoder) throws InterruptedException;

        /** Makes the checks of {@link #send} without an event, so that a quiet stream ends too. */
        default boolean isOpen() throws InterruptedException {
            return send(Optional::empty);
        }

        /** Sends a small last event, even if flow control has refused further ones. */
        default void sendLast(byte[] event) throws InterruptedException {
            send(event);
        }

        /**
         * Runs {@code action} once when the client disconnects, or immediately if it already has.
         */
        void onClose(Runnable action);
    }
}
