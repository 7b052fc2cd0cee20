package dev.portolan.replication;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.EpochBook.Grant;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of reconciling one volume group.
 * @param effects the effects, in execution order
 * @param reason a human-readable explanation for the status
 * @param writable whether the granted primary accepts writes in the current epoch
 * @param fenced whether all other members are unable to write
 * @param replicas the members selected to hold replicas
 * @param shortfall the reason why there are too few replicas, or an empty string
 */
record GroupStep(
        Memory memory,
        List<Effect> effects,
        Phase phase,
        String reason,
        Optional<Grant> grant,
        boolean writable,
        boolean fenced,
        List<ClusterName> replicas,
        String shortfall) {

    GroupStep {
        effects = List.copyOf(effects);
        replicas = List.copyOf(replicas);
    }

    /**
 * The start times of a group's pending waits, as controller uptime. Held only in memory: a new leader safely restarts the waits.
 * @param epoch the epoch that the timers belong to
 * @param sealedSince when the Lease was first observed with this epoch
 * @param steppingSince when the step-down request was first observed
 * @param lostSince when the primary's cluster was first observed not ready
 */
    record Memory(
            long epoch,
            Optional<Duration> sealedSince,
            Optional<Duration> steppingSince,
            Optional<Duration> lostSince) {
        static final Memory NOTHING =
                new Memory(0, Optional.empty(), Optional.empty(), Optional.empty());

        Memory at(long newEpoch) {
            return newEpoch == epoch
                    ? this
                    : new Memory(newEpoch, Optional.empty(), Optional.empty(), lostSince);
        }

        Memory sealed(Duration uptime) {
            return sealedSince.isPresent()
                    ? this
                    : new Memory(epoch, Optional.of(uptime), steppingSince, lostSince);
        }

        Memory stepping(Duration uptime) {
            return steppingSince.isPresent()
                    ? this
                    : new Memory(epoch, sealedSince, Optional.of(uptime), lostSince);
        }

        Memory lost(boolean lost, Duration uptime) {
            if (lost == lostSince.isPresent()) {
                return this;
            }
            return new Memory(
                    epoch,
                    sealedSince,
                    steppingSince,
                    lost ? Optional.of(uptime) : Optional.empty());
        }
    }

    GroupStep with(ReplicationPlanner.Choice choice) {
        return new GroupStep(
                memory,
                effects,
                phase,
                reason,
                grant,
                writable,
                fenced,
                choice.replicas(),
                choice.shortfall());
    }

    GroupStep after(List<Effect> first) {
        List<Effect> all = new ArrayList<>(first);
        all.addAll(effects);
        return new GroupStep(
                memory, all, phase, reason, grant, writable, fenced, replicas, shortfall);
    }
}
