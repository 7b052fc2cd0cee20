package dev.portolan.members.health;

import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.connect.ProbeFailure;

import java.util.Optional;

/**
 * The leader's watches of a member's objects, as a {@link MemberProber} steers them and reports to
 * them.
 */
public interface ProbedMember {
    /**
     * Reads the member's version and the kinds that it serves.
     *
     * @throws dev.portolan.model.cluster.MemberException if the member refuses or does not answer
     */
    void discover();

    /**
     * Starts the watches that are not running. Returns false if they must wait for other members.
     */
    boolean connect();

    /** Stops all watches after an outage. The last observation stays. */
    void disconnect();

    /** Returns true if the last observation is from the running watches. */
    boolean isCurrent();

    /** Returns the size of the caches of the running watches. */
    long cachedBytes();

    /**
     * Returns the reason why the member is unusable even though its API server responds, if any.
     */
    Optional<ProbeFailure> failure();

    void onHealth(MemberHealth health);

    void onAgentReport(AgentReport report);
}
