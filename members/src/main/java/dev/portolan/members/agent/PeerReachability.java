package dev.portolan.members.agent;

/**
 * The reachability of a peer, with hysteresis. The state flips only after {@link #THRESHOLD}
 * consecutive probes contradict it, so that a single lost packet moves no traffic.
 *
 * @param unreachable true if the peer is considered unreachable
 * @param contraryProbes the number of consecutive probes that contradict the current state
 */
record PeerReachability(boolean unreachable, int contraryProbes) {
    static final int THRESHOLD = 3;

    /** The initial state, which counts as reachable. */
    static final PeerReachability UNKNOWN = new PeerReachability(false, 0);

    PeerReachability afterProbe(boolean succeeded) {
        if (succeeded != unreachable) {
            return new PeerReachability(unreachable, 0);
        }
        return contraryProbes + 1 < THRESHOLD
                ? new PeerReachability(unreachable, contraryProbes + 1)
                : new PeerReachability(!unreachable, 0);
    }
}
