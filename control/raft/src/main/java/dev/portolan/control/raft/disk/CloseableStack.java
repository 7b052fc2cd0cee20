package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/** A stack of resources that are closed in reverse order of opening. Not thread-safe. */
public final class CloseableStack implements AutoCloseable {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        resources.push(resource);
        return resource;
    }

    /**
     * Closes all resources after a failed initialization, and adds any errors to {@code cause} as
     * suppressed.
     */
    public void closeOnFailure(Exception cause) {
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (Exception e) {
                cause.addSuppressed(e);
            }
        }
    }

    /** Closes all resources, even if some of them fail. */
    @Override
    public void close() throws IOException {
        IOException failure = new IOException("cannot close all resources");
        closeOnFailure(failure);
        if (failure.getSuppressed().length > 0) {
            throw failure;
        }
    }
}
