package dev.portolan.autoscaling;

import dev.portolan.model.autoscale.ScaleClient.Scale;
import dev.portolan.model.autoscale.ScaleClient.ScaleException;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.StoredObject;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;

/** Changes replica counts while this node leads in a term. Thread-safe. */
record ScaleWriter(AutoscalingLoop.Ports ports, Term term) {
    private static final Logger LOG = LoggerFactory.getLogger(ScaleWriter.class);

    /**
     * Writes a count.
     *
     * @param cause the autoscaler or schedule in the version that asks for it
     * @return false if the decision is out of date and nothing was written; the next period decides
     *     again
     */
    boolean write(StoredObject cause, Scale scale, int replicas, String reason)
            throws ScaleException {
        if (!isLeader()
                || ports.store()
                        .getLocal(cause.key())
                        .filter(latest -> latest.revision().equals(cause.revision()))
                        .isEmpty()) {
            return false;
        }
        ports.scales().update(scale, replicas);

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
