package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.random.RandomGenerator;

/** The persistent state of a simulated node, which survives its restarts. */
record SimulatedDisk(long id, MemoryLogStorage log, MemoryHardStateStore hardState) {
    /** Returns an empty disk that reports its writes to the checker. */
    static SimulatedDisk empty(NodeName node, long id, RaftInvariantChecker checker) {
        return new SimulatedDisk(
                id,
                new MemoryLogStorage((previous, entry) ->
                        checker.observe(new RaftTraceEvent.Appended(node, previous, entry))),
                new MemoryHardStateStore((term, vote) ->
                        checker.observe(new RaftTraceEvent.Voted(node, id, term, vote))));
    }

    void crash(RandomGenerator random, boolean losesHardState) {
        log.crash(random);
        if (losesHardState) {
            hardState.loseLastWrite();
        }
    }
}
