package dev.portolan.members.autoscale;

import dev.portolan.members.observe.MemberWorkloads;
import dev.portolan.model.autoscale.ScaleClient;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.view.ResourceMetricsSource;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The leader's loop for HorizontalPodAutoscalers and ScalingSchedules. It runs one pass in each
 * period, on a thread of its own, until it is closed. Each term starts without history.
 */
public final class AutoscalingLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutoscalingLoop.class);

    /**
     * The collaborators of the loop.
     *
     * @param members supplies the workloads of the members that are Ready
     * @param metrics the members' usage; must not cache it for a whole period
     */
    public record Ports(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            ScaleClient scales,
            Supplier<Map<ClusterName, MemberWorkloads>> members,
            ResourceMetricsSource metrics,
            InstantSource clock) {}

    private final Ports ports;
    private final Duration period;
    private final SkippedObjectReporter skipped;
    private final Map<String, AutoscalerReconciler> reconcilers = new ConcurrentHashMap<>();
    private final Thread thread = Thread.ofVirtual().name("autoscaling").unstarted(this::run);
    private Optional<Term> previousTerm = Optional.empty();
    private volatile boolean closed;

    private AutoscalingLoop(Ports ports, Duration period) {
        this.ports = ports;
        this.period = period;
        skipped =
                new SkippedObjectReporter(
                        ports.events(),
                        (key, cause) -> LOG.warn("event=set-aside object=\"{}\"", key, cause));
    }

    public static AutoscalingLoop start(Ports ports, Duration period) {
        var loop = new AutoscalingLoop(ports, period);
        loop.thread.start();
        return loop;
    }

    /**
     * Runs a pass if this node leads. The first call of a term does not, so that the informer
     * caches can fill.
     */
    private void tick() throws InterruptedException {
        Optional<Term> term = ports.leadership().leaderTerm();
        if (!term.equals(previousTerm)) {
            previousTerm = term;
            reconcilers.clear();
        } else if (term.isPresent()) {
            new AutoscalingPass(ports, reconcilers, skipped).run(term.get(), period);
        }
    }

    private void run() {
        try {
            while (!closed) {
                try {
                    tick();
                } catch (RuntimeException e) {
                    LOG.warn("event=autoscaling-failed", e);
                }
                Thread.sleep(period);
            }
        } catch (InterruptedException e) {
            LOG.debug("event=autoscaling-stopped");
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
    }
}
