package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.random.RandomGenerator;

/**
 * The persistent state of a simulated node, which survives its restarts.
 */
record SimulatedDisk(long name, MemoryLog log, MemoryBallots ballots) {
    /**
 * Returns an empty disk that reports its writes to the checker.
 */
    static SimulatedDisk of(NodeName node, long name, Witness witness) {
        return new SimulatedDisk(
                name,
                new MemoryLog(
                        (before, entry) -> witness.see(new Fact.Appended(node, before, entry))),
                new MemoryBallots(
                        (term, vote) -> witness.see(new Fact.Voted(node, name, term, vote))));
    }

    void crash(RandomGenerator random, boolean isSabotaged) {
        log.crash(random);
        if (isSabotaged) {
            ballots.forget();
        }
    }
}
