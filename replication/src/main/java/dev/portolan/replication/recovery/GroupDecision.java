package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.LeaseTerms;
import dev.portolan.replication.planner.ReplicationPlanner;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The result of reconciling one volume group.
 *
 * @param effects the effects, in execution order
 * @param reason a human-readable explanation for the status
 * @param grant the member that may write (primary) and its fencing token (epoch); empty until one
 *     is chosen
 * @param writable whether the granted primary accepts writes in the current epoch
 * @param fenced whether all other members are unable to write
 * @param replicas the members selected to hold replicas
 * @param shortfall the reason why there are too few replicas, or an empty string
 */
@RecordBuilder
public record GroupDecision(
        WaitTimers timers,
        List<ReplicationEffect> effects,
        ProtectionPhase phase,
        String reason,
        Optional<Grant> grant,
        boolean writable,
        boolean fenced,
        List<ClusterName> replicas,
        String shortfall)
        implements GroupDecisionBuilder.With {

    public GroupDecision {
        effects = List.copyOf(effects);
        replicas = List.copyOf(replicas);
    }

    /**
     * The start times of a group's pending waits, as controller uptime. Held only in memory: a new
     * leader safely restarts the waits.
     *
     * @param epoch the epoch that the timers belong to
     * @param grantedSince when the grant of this epoch was first observed
     * @param stepDownSince when the step-down request was first observed
     * @param primaryLostSince when the primary's cluster was first observed as lost
     * @param closedSince for lease terms under which no renewal can start any more, when that was
     *     first observed
     */
    @RecordBuilder
    public record WaitTimers(
            long epoch,
            Optional<Duration> grantedSince,
            Optional<Duration> stepDownSince,
            Optional<Duration> primaryLostSince,
            Map<LeaseTerms, Duration> closedSince)
            implements GroupDecisionWaitTimersBuilder.With {
        public static final WaitTimers NONE =
                new WaitTimers(0, Optional.empty(), Optional.empty(), Optional.empty(), Map.of());

        public WaitTimers {
            closedSince = ImmutableCopy.of(closedSince);
        }

        WaitTimers forEpoch(long newEpoch) {
            return newEpoch == epoch ? this : NONE.withEpoch(newEpoch).withClosedSince(closedSince);
        }

        WaitTimers markGranted(Duration uptime) {
            return grantedSince.isPresent() ? this : withGrantedSince(Optional.of(uptime));
        }

        WaitTimers markSteppingDown(Duration uptime) {
            return stepDownSince.isPresent() ? this : withStepDownSince(Optional.of(uptime));
        }

        WaitTimers markPrimaryLost(boolean lost, Duration uptime) {
            if (lost == primaryLostSince.isPresent()) {
                return this;
            }
            return withPrimaryLostSince(lost ? Optional.of(uptime) : Optional.empty());
        }
    }

    GroupDecision withReplicas(ReplicationPlanner.Selection selection) {
        return with().replicas(selection.replicas()).shortfall(selection.shortfall()).build();
    }

    GroupDecision prependEffects(List<ReplicationEffect> first) {
        List<ReplicationEffect> all = new ArrayList<>(first);
        all.addAll(effects);
        return withEffects(all);
    }

    GroupDecision prependEffects(ReplicationEffect... first) {
        return prependEffects(List.of(first));
    }

    public static Stream<Grant> grants(List<GroupDecision> decisions) {
        return decisions.stream().flatMap(decision -> decision.grant().stream());
    }

    /** Returns the distinct reasons of the decisions' grants, for a message. */
    public static String grantReasons(List<GroupDecision> decisions) {
        return grants(decisions).map(Grant::reason).distinct().collect(Collectors.joining("; "));
    }
}
