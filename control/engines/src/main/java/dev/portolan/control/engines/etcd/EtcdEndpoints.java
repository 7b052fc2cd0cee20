package dev.portolan.control.engines.etcd;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/** A dialer that takes etcd's endpoints in turn. Thread-safe. */
final class EtcdEndpoints {
    static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /**
     * The time for which a starting node or a command keeps trying an etcd that does not answer.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final EtcdOptions options;
    private final Duration timeout;
    private final AtomicInteger next = new AtomicInteger();

    /** Creates a dialer whose connections allow {@code timeout} for a small read. */
    EtcdEndpoints(EtcdOptions options, Duration timeout) {
        this.options = options;
        this.timeout = timeout;
    }

    /** Makes an endpoint the next to be tried. */
    void prefer(URI endpoint) {
        next.set(options.endpoints().indexOf(endpoint));
    }

    /** Connects to the next endpoint and passes the connection on. Closes it if that fails. */
    <T> T connect(Function<EtcdConnection, T> use) {
        List<URI> all = options.endpoints();
        URI endpoint = all.get(next.getAndUpdate(index -> (index + 1) % all.size()));
        EtcdConnection connection = new EtcdConnection(options, endpoint, timeout);
        try {
            return use.apply(connection);
        } catch (RuntimeException e) {
            connection.close();
            throw e;
        }
    }

    /**
     * Repeats {@link #connect} until it succeeds.
     *
     * @throws IllegalStateException if every endpoint refuses, or none answers in time
     */
    <T> T connectPatiently(Function<EtcdConnection, T> use) {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        int refusals = 0;
        for (int attempts = 1; ; attempts++) {
            try {
                return connect(use);
            } catch (EtcdException e) {
                boolean isRefusal = e.kind() != EtcdException.Kind.UNAVAILABLE;
                refusals += isRefusal ? 1 : 0;
                if (refusals == options.endpoints().size()) {
                    throw new IllegalStateException(e.reason(), e);
                }
                boolean hasTriedAll = attempts >= options.endpoints().size();
                if ((hasTriedAll && System.nanoTime() - deadlineNanos > 0)
                        || Thread.currentThread().isInterrupted()) {
                    throw new IllegalStateException(
                            isRefusal
                                    ? e.reason()
                                    : e.reason()
                                            + ": check that etcd runs and has a quorum, and that"
                                            + " control.etcd has its URLs, with https and"
                                            + " certificates if etcd uses TLS",
                            e);
                }
                LockSupport.parkNanos(hasTriedAll ? RETRY_DELAY.toNanos() : 0);
            }
        }
    }
}
