package dev.portolan.control.store.state;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.EpochStore.Grant;

import java.util.List;
import java.util.Optional;

/**
 * Applies {@link StoreCommand.RaiseEpoch} as a compare-and-set on a volume group's fencing epoch,
 * so that each epoch has only one primary. A volume group is a set of volumes that fail over
 * together, and its primary is the member cluster that may write them. The stored grant names the
 * epoch and its primary. Refuses commands from an older Raft term.
 *
 * <p>Refusal messages are stored in snapshots, so their text must not change.
 */
final class EpochCommandHandler {
    private EpochCommandHandler() {}

    static StateTransition apply(FederationState state, StoreCommand.RaiseEpoch raise) {
        Optional<Grant> currentGrant = state.grant(raise.group());
        Epoch epoch = currentGrant.map(Grant::epoch).orElse(Epoch.NONE);
        if (raise.term().compareTo(state.term()) < 0) {
            return refused(
                    state,
                    currentGrant,
                    "term "
                            + raise.term().value()
                            + " is over, term "
                            + state.term().value()
                            + " has begun");
        }
        if (!epoch.equals(raise.expected())) {
            return refused(
                    state,
                    currentGrant,
                    raise.group() + " is at epoch " + epoch + ", not at " + raise.expected());
        }
        Grant grant =
                new Grant(
                        raise.group(), epoch.next(), raise.primary(), raise.floor(), raise.cause());
        return new StateTransition(
                state.atTerm(raise.term()).with(grant),
                new StoreResult.EpochResult(new EpochStore.Raised(grant)),
                List.of());
    }

    private static StateTransition refused(
            FederationState state, Optional<Grant> currentGrant, String reason) {
        return new StateTransition(
                state,
                new StoreResult.EpochResult(new EpochStore.Refused(currentGrant, reason)),
                List.of());
    }
}
