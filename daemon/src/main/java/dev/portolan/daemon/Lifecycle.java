package dev.portolan.daemon;

import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A stack of started components, closed in reverse order. If one fails to close, the failure is logged and the rest are still closed. Thread-safe.
 */
public final class Lifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Lifecycle.class);

    private final Deque<Part> parts = new ArrayDeque<>();
    private boolean closed;

    private record Part(String name, AutoCloseable part) {}

    /**
 * Takes ownership of a component and returns it. If this lifecycle is already closed, the component is closed immediately.
 */
    public <T extends AutoCloseable> T add(String name, T part) {
        synchronized (parts) {
            if (!closed) {
                parts.push(new Part(name, part));
                return part;
            }
        }
        close(new Part(name, part));
        return part;
    }

    /**
 * Creates a Vert.x instance that is closed with the other components.
 */
    public Vertx addVertx() {
        LaterVertx vertx = new LaterVertx();
        Vertx made = vertx.get();
        add("vertx", vertx);
        return made;
    }

    /**
 * Returns a supplier that creates a Vert.x instance on first use. The instance is closed with the other components.
 */
    public Supplier<Vertx> addVertxForLater() {
        return add("vertx", new LaterVertx());
    }

    private static final class LaterVertx implements Supplier<Vertx>, AutoCloseable {
        private @Nullable Vertx vertx;

        @Override
        public synchronized Vertx get() {
            if (vertx == null) {
                vertx = Vertx.vertx();
            }
            return vertx;
        }

        @Override
        public synchronized void close() throws Exception {
            if (vertx != null) {
                vertx.close().toCompletionStage().toCompletableFuture().get(5, TimeUnit.SECONDS);
            }
        }
    }

    /**
 * Registers a JVM shutdown hook that closes all components.
 * @return a latch that is released once they are closed
 */
    public CountDownLatch closeWithProcess() {
        CountDownLatch ended = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    close();
                                    ended.countDown();
                                },
                                "portolan-end"));
        return ended;
    }

    /**
 * Closes all components. Idempotent.
 */
    @Override
    public void close() {
        while (true) {
            Part next;
            synchronized (parts) {
                closed = true;
                if (parts.isEmpty()) {
                    return;
                }
                next = parts.pop();
            }
            close(next);
        }
    }

    private static void close(Part part) {
        try {
            part.part().close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.warn("event=close-failed part={} reason=\"{}\"", part.name(), e.toString());
        }
    }
}
