package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ApplicationView.GroupView;
import dev.portolan.replication.GroupStep.Memory;
import dev.portolan.replication.lease.VolumeLease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The recovery state machine of one volume group. Derives the next step from stored state (the grant, the Lease, and the members' VolumeGroup objects), so a new leader resumes where the previous one stopped. Pure.
 * 
 * <p>This order rules out two writers: raise the epoch in the Raft log; <em>seal</em> the Lease by overwriting it with the new epoch; wait until older renewals have expired, unless the old primary confirmed its step-down; then promote the new primary. See the module's README.
 * 
 * <p>This class identifies the stage and delegates to {@link FirstGrant}, {@link Promotion}, {@link SteadyState}, {@link Failback}, {@link LostPrimary} or {@link CatchUp}.
 */
final class RecoveryDecider {
    private final ReplicationPlanner planner;
    private final Promotion promotion;
    private final SteadyState steadyState;
    private final Failback failback;

    RecoveryDecider(ReplicationOptions options) {
        planner = new ReplicationPlanner(options);
        promotion = new Promotion(options.drift());
        failback = new Failback(options);
        steadyState = new SteadyState(failback);
    }

    GroupStep decide(StepContext context, GroupView group, Memory memory) {
        return group.grant()
                .map(grant -> decide(new Situation(context, group, grant, memory)))
                .orElseGet(() -> FirstGrant.decide(context, group, memory));
    }

    private GroupStep decide(Situation known) {
        StepContext context = known.context();
        Grant grant = known.grant();
        Duration now = context.now().uptime();
        Memory memory =
                known.memory()
                        .at(grant.epoch().value())
                        .lost(!context.view().isReady(grant.primary()), now);
        Situation situation = known.with(memory);
        Optional<GroupStep> forgotten = CatchUp.follow(situation);
        if (forgotten.isPresent()) {
            return forgotten.get();
        }
        Epoch sealed = known.group().lease().map(seen -> seen.lease().epoch()).orElse(Epoch.NONE);
        if (sealed.compareTo(grant.epoch()) < 0) {
            return situation
                    .unsettled(situation.moving(), "transferring the lease to the new epoch")
                    .after(List.of(seal(situation)));
        }
        if (sealed.compareTo(grant.epoch()) > 0) {
            return situation.unsettled(situation.moving(), "the lease is newer than the grant that was read; retrying");
        }
        return underSeal(situation.with(memory.sealed(now)));
    }

    private static Effect seal(Situation situation) {
        Duration ttl = situation.context().leaseTtl();
        Optional<ApplicationView.SeenLease> seen = situation.group().lease();
        // An earlier renewal is valid for its own duration, even if the policy now has a shorter
        // TTL.
        Duration longest =
                seen.map(before -> before.lease().duration())
                        .filter(before -> before.compareTo(ttl) > 0)
                        .orElse(ttl);
        return new Effect.Seal(
                new VolumeLease(
                        situation.group().name(),
                        situation.grant().epoch(),
                        situation.grant().primary(),
                        longest),
                seen.map(ApplicationView.SeenLease::revision));
    }

    private GroupStep underSeal(Situation situation) {
        Orders orders = new Orders(situation, choose(situation));
        Optional<VolumeGroup> told =
                situation
                        .primaryPart()
                        .filter(part -> part.spec().epoch().equals(situation.grant().epoch()));
        GroupStep next =
                told.map(part -> afterPromotion(situation, part, orders))
                        .orElseGet(() -> promotion.decide(situation, orders));
        return next.with(orders.choice());
    }

    private GroupStep afterPromotion(Situation situation, VolumeGroup part, Orders orders) {
        return part.spec().role() == VolumeGroup.Role.Primary && situation.lastCut().isEmpty()
                ? steadyState.decide(situation, part, orders)
                : failback.decide(situation, part, orders);
    }

    private ReplicationPlanner.Choice choose(Situation situation) {
        StepContext context = situation.context();
        ClusterName primary = situation.grant().primary();
        List<ClusterName> current = new ArrayList<>();
        context.application().status().primary().ifPresent(current::add);
        context.application().status().replicas().forEach(replica -> current.add(replica.member()));
        current.remove(primary);
        return planner.choose(
                new ReplicationPlanner.Input(
                        context.policy(),
                        primary,
                        current.stream().distinct().toList(),
                        context.application().spec().preferredMember(),
                        context.view().members().values(),
                        situation.group().claims(),
                        context.view().verdicts()),
                context.now().wall());
    }
}
