package dev.portolan.control.store.state;

import java.util.List;
import java.util.Optional;

/**
 * Applies the commands that acquire, renew and release leases. Expiry is judged by the time in the
 * command, never by a local clock. A renewal never shortens a lease.
 */
final class LeaseCommandHandler {
    private LeaseCommandHandler() {}

    static StateTransition apply(FederationState state, StoreCommand.AcquireLease acquire) {
        Optional<Lease> current = state.lease(acquire.name());
        boolean heldByCaller =
                current.isPresent() && current.get().holder().equals(acquire.holder());
        if (current.isPresent()
                && !heldByCaller
                && acquire.now().isBefore(current.get().expires())) {
            return new StateTransition(
                    state, new StoreResult.LeaseResult(current.get()), List.of());
        }
        boolean useNewExpiry = !heldByCaller || acquire.expires().isAfter(current.get().expires());
        Lease lease =
                useNewExpiry
                        ? new Lease(acquire.name(), acquire.holder(), acquire.expires())
                        : current.get();
        return new StateTransition(
                state.with(state.leases().put(lease.name(), lease)),
                new StoreResult.LeaseResult(lease),
                List.of());
    }

    static StateTransition apply(FederationState state, StoreCommand.ReleaseLease release) {
        boolean held =
                state.lease(release.name())
                        .filter(lease -> lease.holder().equals(release.holder()))
                        .isPresent();
        return new StateTransition(
                held ? state.with(state.leases().remove(release.name())) : state,
                StoreResult.DONE,
                List.of());
    }
}
