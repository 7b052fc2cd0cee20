package dev.portolan.members.health;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a member's agent. Ordinary heartbeats leave it unchanged, so they wake no loop.
 *
 * @param heartbeat the Lease's renewal time when the reason last changed, by the member's clock
 */
public record AgentHealth(Reason reason, Optional<Instant> heartbeat) {
    public static final AgentHealth UNKNOWN =
            new AgentHealth(Reason.MemberNotReady, Optional.empty());

    /** The reasons of the condition {@code AgentReady}. */
    public enum Reason {
        HeartbeatFresh("True", "the agent renews its Lease"),
        NoAgent(
                "False",
                "no agent runs in this member, so it measures no latency, replicates no volumes,"
                    + " and cannot confirm that other members still serve; `portolan join` installs"
                    + " the agent"),
        HeartbeatLost(
                "False",
                "the agent has stopped renewing its Lease; workloads stay, but latency is not"
                        + " measured; check `kubectl -n portolan-system get pods` in the member"),
        MemberNotReady("Unknown", "the agent's Lease cannot be read; see the condition Ready");

        private final String status;
        private final String message;

        Reason(String status, String message) {
            this.status = status;
            this.message = message;
        }
    }

    public boolean isReady() {
        return reason == Reason.HeartbeatFresh;
    }

    /** Returns the {@code AgentReady} condition, with {@code now} as its transition time. */
    public Condition condition(Instant now) {
        return new Condition(
                MemberCluster.AGENT_READY, reason.status, reason.name(), reason.message, now);
    }
}
