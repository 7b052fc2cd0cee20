package dev.portolan.members.health;

import dev.portolan.members.connect.ProbeLiveness;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Optional;

/**
 * The result of probing a member.
 *
 * @param ready empty until this leader has decided; the stored condition holds until then
 * @param justRecovered true for a moment after the member has become Ready again
 */
@RecordBuilder
public record MemberHealth(
        Optional<Boolean> ready,
        String reason,
        String message,
        ProbeLiveness liveness,
        boolean justRecovered,
        AgentHealth agent)
        implements MemberHealthBuilder.With {
    public static final MemberHealth UNKNOWN =
            new MemberHealth(
                    Optional.empty(),
                    "NotYetSeen",
                    "the member has not been probed yet",
                    ProbeLiveness.NOT_PROBED,
                    false,
                    AgentHealth.UNKNOWN);

    /** The health of a new member that answers, until its objects are known. */
    static final MemberHealth LISTING =
            UNKNOWN.with()
                    .reason("Listing")
                    .message("the API server answers; reading its nodes, pods and workloads")
                    .liveness(ProbeLiveness.ANSWERING)
                    .build();

    /** Returns true for a new member that answers, but whose objects are not known yet. */
    public boolean isListing() {
        return ready.isEmpty() && liveness == ProbeLiveness.ANSWERING;
    }

    public boolean hasFailedProbe() {
        return liveness == ProbeLiveness.NONE || liveness == ProbeLiveness.REFUSING;
    }

    public static MemberHealth of(
            boolean ready, String reason, String message, ProbeLiveness liveness) {
        return new MemberHealth(
                Optional.of(ready), reason, message, liveness, false, AgentHealth.UNKNOWN);
    }

    /**
     * Returns true if objects may be applied and deleted. Writes pause briefly after a recovery, so
     * that replicas that the scheduler is about to reassign to the member are not deleted.
     */
    public boolean acceptsWrites() {
        return ready.orElse(false) && !justRecovered;
    }
}
