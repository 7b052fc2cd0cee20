package dev.portolan.members.health;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.model.cluster.MemberCluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Derives a member cluster's {@code Ready} condition from a series of probes.
 *
 * <p>A Ready member becomes not Ready when its probes have failed for the timeout, or immediately
 * when it denies access. To recover from an outage, it must respond for one probe interval. That
 * period doubles each time the member fails again soon after a recovery, which damps flapping. The
 * agent's heartbeat is ignored, because a crashed agent does not affect workloads.
 *
 * <p>Does no I/O and reads no clock. Not thread-safe.
 */
final class MemberReadinessTracker {
    private static final String RECOVERING = "Recovering";

    /** An outage within this many heartbeat timeouts of the last recovery counts as a flap. */
    private static final int FLAP_WINDOW_TIMEOUTS = 20;

    private static final int MAX_DOUBLINGS = 5;

    private final MembersOptions options;

    private MemberHealth health = MemberHealth.UNKNOWN;
    private boolean ready;
    private boolean everReady;
    private boolean needsRecoveryPeriod;
    private int flaps;
    private Instant lastSuccess;
    private Instant respondingSince;
    private Instant flapWindowEnd = Instant.MIN;

    /**
     * @param stored the member as last reported; its readiness holds until probes disprove it
     */
    MemberReadinessTracker(MembersOptions options, Optional<MemberCluster> stored, Instant now) {
        this.options = options;
        ready = stored.filter(MemberCluster::isReady).isPresent();
        everReady = stored.filter(MemberCluster::wasEverReady).isPresent();
        needsRecoveryPeriod = everReady && stored.flatMap(MemberCluster::lostSince).isPresent();
        lastSuccess = now;
        respondingSince = now;
    }

    /**
     * Records a successful probe.
     *
     * @param observed whether the member's objects were read since the connection last broke; a
     *     member must not become Ready with replica counts from before the outage
     */
    MemberHealth recordSuccess(boolean observed, Instant now) {
        if (health.liveness() != ProbeLiveness.ANSWERING) {
            respondingSince = now;
        }
        lastSuccess = now;
        if (!everReady && !observed) {
            health = MemberHealth.LISTING;
            return health;
        }
        boolean recovering = everReady && !ready;
        if (recovering
                && needsRecoveryPeriod
                && now.isBefore(respondingSince.plus(recoveryPeriod()))) {
            return updateHealth(RECOVERING, recoveryMessage(), ProbeLiveness.ANSWERING, false);
        }
        if (recovering && !observed) {
            return updateHealth(
                    RECOVERING,
                    "the API server answers again; reading its objects",
                    ProbeLiveness.ANSWERING,
                    false);
        }
        if (recovering && needsRecoveryPeriod) {
            flapWindowEnd = now.plus(options.heartbeatTimeout().multipliedBy(FLAP_WINDOW_TIMEOUTS));
        }
        ready = true;
        everReady = true;
        needsRecoveryPeriod = false;
        return updateHealth(
                "MemberAnswers", "the API server answers", ProbeLiveness.ANSWERING, recovering);
    }

    /** Records a failed probe. */
    MemberHealth recordFailure(ProbeFailure failure, Instant now) {
        ProbeLiveness liveness = failure.reason().liveness;
        if (ready && !failure.isAccessFailure() && !hasTimedOut(now)) {
            health = health.with().liveness(liveness).justRecovered(false).build();
            return health;
        }
        if (ready) {
            flaps = now.isBefore(flapWindowEnd) ? flaps + 1 : 0;
        }
        ready = false;
        needsRecoveryPeriod |= !failure.isAccessFailure();
        // Network errors vary during one outage. Keep the first message, because each change is a
        // write to the store.
        String reason = failure.reason().name();
        boolean repeated = reason.equals(health.reason()) && !failure.isAccessFailure();
        return updateHealth(
                reason, repeated ? health.message() : failure.message(), liveness, false);
    }

    /**
     * Returns true if the timeout has passed and the previous probe also failed. One failure is not
     * enough, because this process may have been paused.
     */
    private boolean hasTimedOut(Instant now) {
        return health.liveness() != ProbeLiveness.ANSWERING
                && !now.isBefore(lastSuccess.plus(options.heartbeatTimeout()));
    }

    private Duration recoveryPeriod() {
        return options.probeInterval().multipliedBy(1L << Math.min(flaps, MAX_DOUBLINGS));
    }

    private String recoveryMessage() {
        return "the API server answers again; the member becomes Ready after "
                + Math.ceilDiv(recoveryPeriod().toMillis(), 1000)
                + " s without a failure"
                + (flaps == 0 ? "" : ", because it was lost " + (flaps + 1) + " times in a row");
    }

    private MemberHealth updateHealth(
            String reason, String message, ProbeLiveness liveness, boolean justRecovered) {
        health = MemberHealth.of(ready, reason, message, liveness).withJustRecovered(justRecovered);
        return health;
    }
}
