package dev.portolan.autoscaling;

import dev.portolan.model.autoscale.ScaleClient.Scale;
import dev.portolan.model.autoscale.ScaleClient.ScaleException;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Changes replica counts during one pass, while this node leads. Each namespace waits for a turn
 * with one write at a time, and no write starts after the deadline, so that a namespace with many
 * changes delays only itself. Thread-safe.
 */
final class ScaleWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ScaleWriter.class);
    private static final int MAX_IN_FLIGHT = 8;

    private final AutoscalingLoop.Ports ports;
    private final Term term;
    private final Instant deadline;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT, true);

    ScaleWriter(AutoscalingLoop.Ports ports, Term term, Instant deadline) {
        this.ports = ports;
        this.term = term;
        this.deadline = deadline;
    }

    /**
     * Writes a count.
     *
     * @param cause the autoscaler or schedule in the version that asks for it
     * @return false if the decision is out of date and nothing was written; the next pass decides
     *     again
     */
    boolean write(StoredObject cause, Scale scale, int replicas, String reason)
            throws ScaleException, InterruptedException {
        inFlight.acquire();
        try {
            if (ports.clock().instant().isAfter(deadline)
                    || !isLeader()
                    || ports.store()
                            .get(cause.key(), ReadConsistency.LOCAL)
                            .filter(latest -> latest.revision().equals(cause.revision()))
                            .isEmpty()) {
                return false;
            }
            ports.scales().update(scale, replicas);
        } finally {
            inFlight.release();
        }
        LOG.info(
                "event=rescaled object=\"{}\" from={} to={} by=\"{}\" reason=\"{}\"",
                scale.object().key(),
                scale.replicas(),
                replicas,
                cause.key(),
                reason);
        ports.events()
                .record(
                        cause,
                        EventSink.Severity.Normal,
                        "SuccessfulRescale",
                        "New size: %d; reason: %s".formatted(replicas, reason));
        return true;
    }

    boolean isLeader() {
        return ports.leadership().leaderTerm().equals(Optional.of(term));
    }
}
