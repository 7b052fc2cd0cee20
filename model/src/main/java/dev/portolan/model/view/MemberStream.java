package dev.portolan.model.view;

import dev.portolan.model.cluster.MemberException;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A member's streamed response or, after a protocol upgrade, its connection. Data is fetched only
 * on demand, so a slow reader slows the member down. One thread reads; any thread may write or
 * close.
 */
public interface MemberStream extends AutoCloseable {
    int status();

    /** Returns the values of a response header. */
    List<String> header(String name);

    /**
     * Returns the next bytes, an empty array after the timeout, or empty at the end of the stream.
     *
     * @throws MemberException if the connection broke
     */
    Optional<byte[]> read(Duration timeout) throws InterruptedException;

    /**
     * Sends bytes on an upgraded connection without blocking. The result completes once they are
     * written.
     */
    CompletionStage<Void> write(byte[] bytes);

    /** Ends the stream, and wakes the reader. Idempotent. */
    @Override
    void close();
}
