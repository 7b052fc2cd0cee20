package dev.portolan.dns.upstream;

import io.micrometer.core.instrument.Counter;

import org.xbill.DNS.WireParseException;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The health check of one upstream. After a failed query, the upstream is probed until it responds,
 * however badly. Thread-safe.
 */
public final class UpstreamHealth implements AutoCloseable {
    private final Duration interval;
    private final int maxFails;
    private final Probe probe;
    private final Counter failedProbes;
    private final AtomicInteger failures = new AtomicInteger();
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile boolean closed;

    /** A health check query. */
    @FunctionalInterface
    public interface Probe {
        /**
         * Sends the query and waits for a response.
         *
         * @throws IOException if none arrives in time
         */
        void send() throws IOException;
    }

    /**
     * Creates a health check.
     *
     * @param interval the delay between probes
     * @param maxFails the number of consecutive failed probes that marks the upstream as down; 0
     *     disables probing
     */
    public UpstreamHealth(Duration interval, int maxFails, Probe probe, Counter failedProbes) {
        this.interval = interval;
        this.maxFails = maxFails;
        this.probe = probe;
        this.failedProbes = failedProbes;
    }

    public boolean isDown() {
        return maxFails > 0 && failures.get() >= maxFails;
    }

    /** Starts probing, unless it is already running or disabled. */
    public void onQueryFailed() {
        if (maxFails > 0 && !closed && probing.compareAndSet(false, true)) {
            Thread.ofVirtual().name("dns-upstream-probe").start(this::probeUntilHealthy);
        }
    }

    private void probeUntilHealthy() {
        try {
            while (!closed && !probeOnce()) {
                Thread.sleep(interval);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            probing.set(false);
        }
    }

    private boolean probeOnce() {
        try {
            probe.send();
        } catch (MismatchedResponseException | WireParseException _) {
            // The upstream is alive, and may reject only the probe.
        } catch (IOException e) {
            failures.incrementAndGet();
            failedProbes.increment();
            return false;
        }
        failures.set(0);
        return true;
    }

    /** Stops probing. */
    @Override
    public void close() {
        closed = true;
    }
}
