package dev.portolan.control.disk;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A stack of resources that are closed in reverse order of opening. Not thread-safe.
 */
public final class Opened implements AutoCloseable {
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    /**
 * Closes all resources after a failed initialization, and adds any errors to {@code cause} as suppressed.
 */
    public void closeAfter(Exception cause) {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                cause.addSuppressed(e);
            }
        }
    }

    /**
 * Closes all resources, even if some of them fail.
 */
    @Override
    public void close() throws IOException {
        IOException failure = new IOException("cannot close all resources");
        closeAfter(failure);
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
