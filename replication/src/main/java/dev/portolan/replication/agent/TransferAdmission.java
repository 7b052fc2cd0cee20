package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.replication.generation.GenerationId;
import dev.portolan.replication.mover.TransferHello;

import java.util.List;
import java.util.Optional;

/**
 * The rules by which a member accepts or rejects a volume snapshot (generation) that a peer offers.
 * Pure.
 *
 * <p>Only the primary of the receiver's current epoch (fencing token) may send, so a deposed
 * primary cannot replace newer data. A receiver that was itself primary must first save its
 * unreplicated writes.
 *
 * @param self the receiving member
 * @param ledger the receiver's persisted epoch and role
 * @param primary the member that may write the volumes, according to the receiver's own VolumeGroup
 *     spec
 * @param newest the newest generation that the receiver has
 */
record TransferAdmission(
        ClusterName self,
        EpochLedger ledger,
        Optional<ClusterName> primary,
        Optional<GenerationId> newest) {
    /** Returns the reason to reject the transfer, or empty to accept it. */
    Optional<String> rejectionReason(TransferHello hello) {
        if (!hello.generation().epoch().equals(hello.epoch())) {
            return Optional.of(hello.generation() + " was not taken in epoch " + hello.epoch());
        }
        int epochComparison = hello.epoch().compareTo(ledger.epochSeen());
        if (epochComparison < 0) {
            return Optional.of(
                    "epoch "
                            + hello.epoch()
                            + " is stale: "
                            + self
                            + " has seen epoch "
                            + ledger.epochSeen());
        }
        if (epochComparison > 0) {
            return Optional.of(self + " has not seen epoch " + hello.epoch() + " yet");
        }
        if (!ledger.role().equals(Optional.of(Role.Secondary))) {
            return Optional.of(self + " is not a secondary in epoch " + hello.epoch());
        }
        if (!primary.equals(Optional.of(hello.sender()))) {
            return Optional.of(hello.sender() + " is not the primary of epoch " + hello.epoch());
        }
        if (!ledger.writer().equals(Epoch.NONE)) {
            return Optional.of(self + " has not yet preserved its own unreplicated writes");
        }
        return newest.filter(stored -> stored.compareTo(hello.generation()) > 0)
                .map(stored -> self + " already has the newer generation " + stored);
    }

    /**
     * Returns the reason to reject a generation from the group's previous host in this member. That
     * node's generations were all part of the history in the epoch of its hello. In a later epoch,
     * only those are known to be so that precede one which the receiver has kept.
     *
     * @param stored the receiver's generations
     */
    Optional<String> historyRejectionReason(TransferHello hello, List<GenerationId> stored) {
        boolean isHistory =
                hello.epoch().equals(ledger.epochSeen())
                        || stored.stream()
                                .anyMatch(id ->
                                        id.compareTo(hello.generation()) >= 0
                                                && id.epoch().compareTo(hello.epoch()) <= 0);
        return isHistory
                ? Optional.empty()
                : Optional.of(
                        hello.generation()
                                + " may not be part of the history of epoch "
                                + ledger.epochSeen());
    }
}
