package dev.portolan.members.summary;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;

import java.time.Instant;

/** The leader's verdict on the summary of a member's agent, for a condition of the member. */
public record SummaryStatus(Reason reason, String message) {
    public static final SummaryStatus UNKNOWN = new SummaryStatus(Reason.Unknown, "");

    /** The reasons of the condition. */
    public enum Reason {
        /** This leader has no verdict yet, so the stored condition holds. */
        Unknown,
        /** No agent has published a summary, so the member lacks the condition. */
        NoSummary,
        AgentCounts,
        LeaderCounts,
        AddressesUnknown,
        SummaryStale,
        SummaryInvalid,
        SummaryTooLarge
    }

    /** Returns the status of a good summary, while NetworkPolicies need more than it has. */
    static SummaryStatus forAddresses(boolean isWatched) {
        String need = "NetworkPolicies in other members need the addresses of the pods";
        return isWatched
                ? new SummaryStatus(Reason.LeaderCounts, need + ", so the leader watches them")
                : new SummaryStatus(
                        Reason.AddressesUnknown,
                        need
                                + ", but the leader lacks the memory to watch them; raise its Java"
                                + " heap size");
    }

    public Condition condition(Instant now) {
        return Condition.of(
                MemberCluster.SUMMARY_ACCEPTED,
                reason == Reason.AgentCounts || reason == Reason.LeaderCounts,
                reason.name(),
                message,
                now);
    }
}
