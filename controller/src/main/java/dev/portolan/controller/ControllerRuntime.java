package dev.portolan.controller;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceStore;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A set of running controllers, which act while this node leads. Thread-safe. */
public final class ControllerRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerRuntime.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final List<ControllerDriver<?>> drivers;

    /**
     * The collaborators of all controllers.
     *
     * @param store the store that is watched, and that takes the writes of each result
     * @param events receives the failures of objects
     */
    public record Ports(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            MeterRegistry metrics,
            ControllerLiveness liveness,
            ControllerFailures failures) {
        /** Creates ports whose metrics, liveness and failures nothing reads. */
        public Ports(ResourceStore store, Leadership leadership, EventSink events) {
            this(
                    store,
                    leadership,
                    events,
                    new SimpleMeterRegistry(),
                    new ControllerLiveness(),
                    new ControllerFailures());
        }

        /** Returns ports for controllers that run on followers too. */
        public Ports onEveryNode() {
            return new Ports(
                    store, Leadership.always(new Term(0)), events, metrics, liveness, failures);
        }
    }

    private ControllerRuntime(List<ControllerDriver<?>> drivers) {
        this.drivers = drivers;
    }

    /** Starts controllers and returns at once. Their names must differ within one registry. */
    public static ControllerRuntime start(Ports ports, List<? extends Controller<?>> controllers) {
        List<ControllerDriver<?>> drivers = new ArrayList<>();
        controllers.forEach(controller -> drivers.add(new ControllerDriver<>(controller, ports)));
        drivers.forEach(ControllerDriver::start);
        return new ControllerRuntime(drivers);
    }

    /** Interrupts all reconciliations, and waits up to ten seconds for them. Idempotent. */
    @Override
    public void close() {
        List<Thread> threads = drivers.stream().flatMap(driver -> driver.stop().stream()).toList();
        long deadlineNanos = System.nanoTime() + CLOSE_TIMEOUT.toNanos();
        try {
            for (Thread thread : threads) {
                if (!thread.join(Duration.ofNanos(deadlineNanos - System.nanoTime()))) {
                    LOG.warn("event=controller-stop-slow thread={}", thread.getName());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
