package dev.portolan.api;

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
 * A stack of started components, closed in reverse order. If one fails to close, the failure is
 * logged and the rest are still closed. Thread-safe.
 */
public final class ComponentLifecycle implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ComponentLifecycle.class);

    private final Deque<Component> components = new ArrayDeque<>();
    private boolean closed;

    private record Component(String name, AutoCloseable closeable) {}

    /**
     * Takes ownership of a component and returns it. If this lifecycle is already closed, the
     * component is closed immediately.
     */
    public <T extends AutoCloseable> T add(String name, T component) {
        synchronized (components) {
            if (!closed) {
                components.push(new Component(name, component));
                return component;
            }
        }
        close(new Component(name, component));
        return component;
    }

    /** Creates a Vert.x instance that is closed with the other components. */
    public Vertx addVertx() {
        LazyVertx lazy = new LazyVertx();
        Vertx instance = lazy.get();
        add("vertx", lazy);
        return instance;
    }

    /**
     * Returns a supplier that creates a Vert.x instance on first use. The instance is closed with
     * the other components.
     */
    public Supplier<Vertx> addLazyVertx() {
        return add("vertx", new LazyVertx());
    }

    private static final class LazyVertx implements Supplier<Vertx>, AutoCloseable {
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
     *
     * @return a latch that is released once they are closed
     */
    public CountDownLatch closeOnShutdown() {
        CountDownLatch shutdown = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> {
                                    close();
                                    shutdown.countDown();
                                },
                                "portolan-end"));
        return shutdown;
    }

    /** Closes all components. Idempotent. */
    @Override
    public void close() {
        while (true) {
            Component next;
            synchronized (components) {
                closed = true;
                if (components.isEmpty()) {
                    return;
                }
                next = components.pop();
            }
            close(next);
        }
    }

    private static void close(Component component) {
        try {
            component.closeable().close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.warn("event=close-failed part={} reason=\"{}\"", component.name(), e.toString());
        }
    }
}
