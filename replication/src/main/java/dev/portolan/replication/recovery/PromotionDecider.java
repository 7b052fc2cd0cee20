package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.ReplicationOptions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a volume group's new primary, its only permitted writer, may start writing. Until
 * all lease terms of earlier epochs have ended, it has the role Candidate. That spec and those of
 * the secondaries carry the new epoch, and so seal the old primary's witnesses. Pure.
 */
final class PromotionDecider {
    /** The time that agents get to confirm an epoch before the status asks for an attestation. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(30);

    private final ReplicationOptions options;

    PromotionDecider(ReplicationOptions options) {
        this.options = options;
    }

    /**
     * Returns true if the granted member may be promoted. It must have reported the epoch, so that
     * a control cluster that is restored from a backup cannot overlook a promotion in flight.
     */
    static boolean mayPromote(FencingProof proof) {
        GroupState state = proof.state();
        return proof.earlierTerms().isEmpty()
                && state.group().lease().isPresent()
                && state.group().reachable().contains(state.grant().primary())
                && (state.isFirstEpoch()
                        || state.group().confirmedOn(state.grant().primary()).isPresent());
    }

    /**
     * Takes a planned move back from a target that stays silent. The application is down meanwhile.
     */
    Optional<GroupDecision> withdrawIfUnconfirmed(FencingProof proof) {
        return MoveReversal.withdrawIfUnconfirmed(
                proof, Collections.min(List.of(CONFIRMATION_TIMEOUT, options.stepDownTimeout())));
    }

    GroupDecision decide(FencingProof proof, VolumeGroupSpecs specs) {
        GroupState state = proof.state();
        List<ReplicationEffect> effects = new ArrayList<>();
        Optional<GroupDecision> failover = FailoverDecider.decideIfPrimaryLost(state);
        if (failover.isPresent()) {
            return failover.get().prependEffects(specs.updateSecondaries());
        }
        if (mayPromote(proof)) {
            effects.add(specs.promotePrimary());
        } else if (state.group().reachable().contains(state.grant().primary())) {
            specs.nominateIfChanged().ifPresent(effects::add);
        }
        effects.addAll(specs.updateSecondaries());
        return (proof.earlierTerms().isEmpty() ? afterFencing(state) : awaitFencing(proof))
                .prependEffects(effects);
    }

    private static GroupDecision afterFencing(GroupState state) {
        ClusterName primary = state.grant().primary();
        ProtectedApplication.Status status = state.context().application().status();
        boolean wasWritable =
                status.primary().equals(Optional.of(primary))
                        && status.epoch().equals(state.grant().epoch());
        return wasWritable && !state.group().reachable().contains(primary)
                ? state.fenced(
                        ProtectionPhase.Protecting,
                        "the API server of "
                                + primary
                                + " does not respond; it stays primary unless the member is lost")
                : state.fenced(state.transitionPhase(), state.grant().reason());
    }

    private GroupDecision awaitFencing(FencingProof proof) {
        GroupState state = proof.state();
        Optional<String> obstacle =
                FencingProof.obstacle(state, proof.live(), state.grant().epoch());
        if (obstacle.isPresent()) {
            return state.unfenced(ProtectionPhase.FencingUnverified, obstacle.get());
        }
        Duration now = state.context().now().uptime();
        Duration remaining = Duration.ZERO;
        for (LeaseTerms terms : proof.earlierTerms()) {
            Duration closedSince = state.timers().closedSince().get(terms);
            if (closedSince == null) {
                return awaitConfirmation(state, terms, now);
            }
            Duration left =
                    closedSince.plus(terms.duration()).plus(options.maxClockDrift()).minus(now);
            remaining = left.compareTo(remaining) > 0 ? left : remaining;
        }
        return state.unfenced(
                state.transitionPhase(),
                state.grant().reason()
                        + "; waiting "
                        + remaining.toMillis()
                        + " ms for older leases to expire");
    }

    /** Waits for agents whose API servers respond, and asks for a person if they take too long. */
    private GroupDecision awaitConfirmation(GroupState state, LeaseTerms terms, Duration now) {
        Duration waited = now.minus(state.timers().grantedSince().orElse(now));
        Epoch epoch = state.grant().epoch();
        return waited.compareTo(CONFIRMATION_TIMEOUT) < 0
                ? state.unfenced(
                        state.transitionPhase(),
                        state.grant().reason()
                                + "; waiting for "
                                + terms.primary()
                                + " or its witnesses to confirm epoch "
                                + epoch)
                : state.unfenced(
                        ProtectionPhase.FencingUnverified,
                        FencingProof.askForAttestation(
                                state,
                                terms.primary(),
                                "neither its volume agent nor enough of its witnesses have"
                                        + " confirmed epoch "
                                        + epoch));
    }
}
