package dev.portolan.propagation.rollout;

import dev.portolan.model.cluster.ClusterName;

/**
 * The leader's judgement of one member's copy of a staged workload.
 *
 * @param wave the name of the wave that the member belongs to
 * @param version the version against which the copy was judged
 * @param restarts the container restarts in the pods of the copy's current pod template
 * @param replicas the member's share plus the pods that the copy asks for. Scaling changes first
 *     the one and then the other, and the sum shows both
 */
record MemberObservation(
        ClusterName member,
        String wave,
        int version,
        Verdict verdict,
        String message,
        int restarts,
        int replicas) {

    enum Verdict {
        /** This leader has not seen the member, or the first result of a gate's query, yet. */
        UNOBSERVED,
        /** The copy cannot make progress, for a reason that says nothing about the version. */
        BLOCKED,
        /** The copy, or its status, is not yet that of the version. */
        OUTDATED,
        UNHEALTHY,
        /** The pods are healthy, but the query of a gate has no result. */
        UNMEASURED,
        /** The pods are healthy, but a value of such a query does not pass. */
        REJECTED,
        HEALTHY,
        /** The version's pods cannot start. */
        BROKEN
    }

    boolean isHealthyOn(int assigned) {
        return verdict == Verdict.HEALTHY && version == assigned;
    }

    MemberObservation withVerdict(Verdict newVerdict, String reason) {
        return new MemberObservation(member, wave, version, newVerdict, reason, restarts, replicas);
    }

    /** Returns true if the pods are healthy, whatever the queries of gates say. */
    boolean hasHealthyPodsOn(int assigned) {
        return isHealthyOn(assigned)
                || (version == assigned
                        && (verdict == Verdict.UNMEASURED || verdict == Verdict.REJECTED));
    }
}
