package dev.portolan.members.agent;

/**
 * The reachability of a peer, with hysteresis. The state flips only after {@link #PROBES} consecutive probes contradict it, so that a single lost packet moves no traffic.
 * @param lost true if the peer is considered unreachable
 * @param against the number of consecutive probes that contradict the current state
 */
record Reach(boolean lost, int against) {
    static final int PROBES = 3;

    /**
 * The initial state, which counts as reachable.
 */
    static final Reach UNKNOWN = new Reach(false, 0);

    Reach after(boolean answered) {
        if (answered != lost) {
            return new Reach(lost, 0);
        }
        return against + 1 < PROBES ? new Reach(lost, against + 1) : new Reach(!lost, 0);
    }
}
