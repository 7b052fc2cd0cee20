package dev.portolan.replication.controller;

import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.operation.OperationDecider;
import dev.portolan.replication.operation.OperationUpdate;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;

/**
 * Writes the statuses of RecoveryOperations, and records an event for each change of phase or of
 * restore point.
 */
final class OperationStatusWriter {
    private static final Logger LOG = LoggerFactory.getLogger(OperationStatusWriter.class);

    private final ReplicationControllers.Ports ports;

    OperationStatusWriter(ReplicationControllers.Ports ports) {
        this.ports = ports;
    }

    /** Writes the updates in order, and stops at the first operation that has changed meanwhile. */
    void write(List<OperationUpdate> updates) {
        for (OperationUpdate update : updates) {
            Optional<StoredObject> stored =
                    ports.get(update.operation().key())
                            .filter(object ->
                                    RecoveryOperation.read(object.content())
                                            .equals(update.operation()));
            if (stored.isEmpty() || !write(stored.get(), update)) {
                return;
            }
        }
    }

    /** Marks the operations as failed. */
    void fail(List<RecoveryOperation> operations, String reason, String message) {
        write(OperationDecider.failAll(operations, reason, message, ports.clock().instant()));
    }

    private boolean write(StoredObject stored, OperationUpdate update) {
        RecoveryOperation.Status status = update.status();
        if (!ports.update(stored, root -> Condition.setStatus(root, status))) {
            return false;
        }
        RecoveryOperation.Status before = update.operation().status();
        if (status.phase() != before.phase()
                || !status.restorePoints().equals(before.restorePoints())) {
            String message =
                    status.message()
                            + update.operation()
                                    .spec()
                                    .attestStopped()
                                    .map(member -> "; " + member + " was attested as stopped")
                                    .orElse("");
            LOG.info(
                    "event=recovery-operation operation=\"{}\" phase={} reason={} message=\"{}\"",
                    stored.key(),
                    status.phase(),
                    status.reason(),
                    message);
            ports.events()
                    .record(
                            stored,
                            status.phase() == RecoveryOperation.Phase.Failed
                                    ? Severity.Warning
                                    : Severity.Normal,
                            status.reason(),
                            message);
        }
        return true;
    }
}
