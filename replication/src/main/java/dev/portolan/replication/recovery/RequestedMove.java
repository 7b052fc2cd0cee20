package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.view.ApplicationView;

import java.util.Optional;

/**
 * A move of an application's primary that is wanted now: by the running RecoveryOperation, or else
 * as an automatic failback to the preferred member.
 *
 * @param operation the name of the RecoveryOperation; empty for an automatic failback
 */
public record RequestedMove(
        RecoveryOperation.Type type, ClusterName target, Optional<String> operation) {

    /** Returns the wanted move, even if the primary is already on its target. */
    public static Optional<RequestedMove> of(ApplicationView view) {
        Optional<RecoveryOperation> running = view.runningOperation();
        if (running.isEmpty()) {
            ProtectedApplication application = view.application();
            return application
                    .spec()
                    .preferredMember()
                    .filter(member -> view.barrierTo(member).isEmpty())
                    .filter(member ->
                            !application.status().failbackSuspended().equals(Optional.of(member)))
                    .map(member ->
                            new RequestedMove(
                                    RecoveryOperation.Type.Failback, member, Optional.empty()));
        }
        RecoveryOperation operation = running.get();
        return operation
                .status()
                .target()
                .filter(_ -> operation.spec().restore().isEmpty())
                .filter(target -> view.isGrantedTo(target) || !isOvertaken(view, operation))
                .filter(target -> view.vetoOfMoveTo(target).isEmpty())
                .map(target ->
                        new RequestedMove(
                                operation.spec().type(), target, Optional.of(operation.name())));
    }

    /** Returns true if any group has had a new grant since the operation started. */
    private static boolean isOvertaken(ApplicationView view, RecoveryOperation operation) {
        return !view.grantedEpochs().equals(operation.status().startEpochs());
    }

    /** Returns true if the primary hands over its final snapshot, so that nothing is lost. */
    public boolean isPlanned() {
        return type != RecoveryOperation.Type.Failover;
    }
}
