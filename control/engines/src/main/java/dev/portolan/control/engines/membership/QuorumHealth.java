package dev.portolan.control.engines.membership;

import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.control.raft.RaftStatus.Progress;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The liveness and replication lag of the control nodes, as the leader sees them.
 *
 * @param electionTimeout the time without contact after which a node counts as inactive
 */
record QuorumHealth(RaftStatus status, Duration electionTimeout) {
    /** A busy leader is always ahead. A follower within this many entries catches up quickly. */
    private static final long MAX_READY_LAG_ENTRIES = 10_000;

    QuorumHealth {
        if (status.role() != RaftStatus.Role.LEADER) {
            throw new IllegalArgumentException(
                    status.self() + " is not the leader, so it does not track follower progress");
        }
    }

    /**
     * Returns true if the node responded recently. It must also have acknowledged an entry, because
     * a new leader starts out treating every node as just contacted.
     */
    boolean isActive(RaftMember member) {
        Progress progress = progress(member);
        return progress.matchIndex() > 0
                && progress.sinceContactNanos() < electionTimeout.toNanos();
    }

    /** Returns true if the node is active and close enough to acknowledge a new entry promptly. */
    boolean isReady(RaftMember member) {
        return isActive(member) && lag(member) <= MAX_READY_LAG_ENTRIES;
    }

    long lag(RaftMember member) {
        return status.lastLog().index() - progress(member).matchIndex();
    }

    /** Returns a text such as {@code b is 120000 entries behind, c has been silent for 12 s}. */
    String describeUnready(List<RaftMember> membership) {
        return membership.stream()
                .filter(member -> !isReady(member))
                .map(this::describe)
                .collect(Collectors.joining(", "));
    }

    String describe(RaftMember member) {
        Progress progress = progress(member);
        Duration sinceContact = Duration.ofNanos(progress.sinceContactNanos());
        String description =
                sinceContact.compareTo(electionTimeout) >= 0
                        ? "has been silent for " + sinceContact.toSeconds() + " s"
                        : progress.matchIndex() == 0
                                ? "has acknowledged no entries yet"
                                : "is " + lag(member) + " entries behind";
        return member.id() + " " + description;
    }

    private Progress progress(RaftMember member) {
        if (member.id().equals(status.self())) {
            return new Progress(status.lastLog().index(), 0);
        }
        Progress progress = status.progress().get(member.id());
        if (progress == null) {
            throw new IllegalArgumentException(
                    "the leader tracks no progress for node " + member.id());
        }
        return progress;
    }
}
