package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.volume.EpochBook.Grant;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.VolumeGroup;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides the steps of a failback: the planned, lossless move of the primary role to the preferred member cluster.
 * 
 * <p>The primary stops writing and sends a final snapshot generation. The epoch is raised only when the preferred member holds exactly that generation. Otherwise the failback is aborted, and the primary resumes in a new epoch. Pure.
 */
final class Failback {
    private final ReplicationOptions options;

    Failback(ReplicationOptions options) {
        this.options = options;
    }

    /**
 * Asks the primary to step down if the preferred member has been ready long enough and its replica meets the RPO. Returns empty otherwise.
 */
    Optional<GroupStep> begin(Situation situation, Orders orders) {
        return preferred(situation)
                .filter(home -> isReadyFor(situation.context(), home, options.settle()))
                .filter(home -> isUpToDate(situation, home))
                .map(home ->
                        situation
                                .written(
                                        Phase.FailingBack,
                                        "failing back to the preferred member " + home)
                                .after(
                                        List.of(
                                                orders.stepDown(),
                                                new Effect.Tell(
                                                        Severity.Normal,
                                                        "FailbackStarted",
                                                        situation.grant().primary() + " stops writing and sends its final generation; then " + home + " becomes primary"))));
    }

    private static Optional<ClusterName> preferred(Situation situation) {
        return situation
                .context()
                .application()
                .spec()
                .preferredMember()
                .filter(home -> !home.equals(situation.grant().primary()));
    }

    private static boolean isUpToDate(Situation situation, ClusterName home) {
        StepContext context = situation.context();
        return situation.holdsLine(home)
                && situation
                        .part(home)
                        .filter(part -> part.status().epochSeen().equals(situation.grant().epoch()))
                        .map(part -> Situation.lagAt(part, context.now().wall()))
                        .filter(lag -> lag.compareTo(context.policy().rpoDuration()) <= 0)
                        .isPresent();
    }

    private static boolean isReadyFor(StepContext context, ClusterName member, Duration least) {
        MemberCluster cluster = context.view().members().get(member);
        return cluster != null
                && cluster.status().conditions().stream()
                        .filter(condition -> condition.type().equals(MemberCluster.READY))
                        .anyMatch(condition ->
                                condition.isTrue()
                                        && !condition
                                                .lastTransitionTime()
                                                .plus(least)
                                                .isAfter(context.now().wall()));
    }

    /**
 * Continues, completes or aborts a failback after the primary was asked to step down in the current epoch.
 */
    GroupStep decide(Situation known, VolumeGroup part, Orders orders) {
        Duration now = known.context().now().uptime();
        Situation situation = known.with(known.memory().stepping(now));
        Optional<ClusterName> target = preferred(situation).filter(known.context().view()::isReady);
        Optional<GroupStep> home = target.flatMap(member -> complete(situation, member));
        if (home.isPresent()) {
            return home.get();
        }
        Optional<GroupStep> lost = LostPrimary.follow(situation);
        if (lost.isPresent()) {
            return lost.get();
        }
        if (target.isEmpty()) {
            return abandon(situation, part, "the preferred member is no longer ready");
        }
        Duration waited = now.minus(situation.memory().steppingSince().orElseThrow());
        if (waited.compareTo(options.stepDownTimeout()) >= 0) {
            return abandon(
                    situation,
                    part,
                    "the final generation was not acknowledged within " + options.stepDownTimeout().toSeconds() + " s");
        }
        List<Effect> effects = new ArrayList<>(orders.toOthers());
        orders.stepDownAgain().ifPresent(effects::add);
        return situation
                .fenced(
                        Phase.FailingBack,
                        situation.grant().primary() + " is sending its final generation to " + target.get())
                .after(effects);
    }

    /**
 * Grants the next epoch to the target if it holds the primary's final generation.
 */
    private static Optional<GroupStep> complete(Situation situation, ClusterName target) {
        return situation
                .lastCut()
                .filter(last -> situation.holdsLine(target))
                .filter(last ->
                        situation
                                .part(target)
                                .map(there -> there.status().generation().equals(last))
                                .orElse(false))
                .map(last -> {
                    String reason =
                            Cause.FAILBACK.reason(
                                    target + " resumes from generation " + last + ", the final snapshot of " + situation.grant().primary() + "; nothing is lost");
                    return situation.raise(
                            target,
                            last,
                            reason,
                            Phase.FailingBack,
                            new Effect.Tell(Severity.Normal, "FailbackCommitted", reason));
                });
    }

    private static GroupStep abandon(Situation situation, VolumeGroup part, String why) {
        Grant grant = situation.grant();
        Generation floor =
                Line.has(grant, part.status()) ? part.status().generation() : grant.floor();
        String reason = Cause.RETURN.reason(grant.primary() + " stays primary in a new epoch: " + why);
        return situation.raise(
                grant.primary(),
                floor,
                reason,
                Phase.FailingBack,
                new Effect.Tell(Severity.Warning, "FailbackAbandoned", reason));
    }
}
