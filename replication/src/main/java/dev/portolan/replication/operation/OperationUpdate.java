package dev.portolan.replication.operation;

import dev.portolan.model.volume.RecoveryOperation;

/** A new status for a RecoveryOperation, to be written only if the operation is unchanged. */
public record OperationUpdate(RecoveryOperation operation, RecoveryOperation.Status status) {}
