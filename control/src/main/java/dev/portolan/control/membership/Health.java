package dev.portolan.control.membership;

import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Status;
import dev.portolan.control.raft.Status.Progress;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The liveness and replication lag of the control nodes, as the leader sees them.
 * @param silence the time without contact after which a node counts as inactive
 */
record Health(Status status, Duration silence) {
    /**
 * A busy leader is always ahead. A follower within this many entries catches up quickly.
 */
    private static final long NEAR = 10_000;

    Health {
        if (status.role() != Status.Role.LEADER) {
            throw new IllegalArgumentException(
                    status.self() + " is not the leader, so it does not track follower progress");
        }
    }

    /**
 * Returns true if the node responded recently. It must also have acknowledged an entry, because a new leader starts out treating every node as just contacted.
 */
    boolean isHeard(Member member) {
        Progress known = progress(member);
        return known.match() > 0 && known.silentNanos() < silence.toNanos();
    }

    /**
 * Returns true if the node is active and close enough to acknowledge a new entry promptly.
 */
    boolean isReady(Member member) {
        return isHeard(member) && behind(member) <= NEAR;
    }

    long behind(Member member) {
        return status.last().index() - progress(member).match();
    }

    static boolean isMajority(Members members, Predicate<Member> counts) {
        return members.voters().stream().filter(counts).count() >= members.majority();
    }

    /**
 * Returns a text such as {@code b is 120000 entries behind, c has been silent for 12 s}.
 */
    String complaints(List<Member> members) {
        return members.stream()
                .filter(member -> !isReady(member))
                .map(this::complaint)
                .collect(Collectors.joining(", "));
    }

    String complaint(Member member) {
        Progress known = progress(member);
        Duration silent = Duration.ofNanos(known.silentNanos());
        String what =
                silent.compareTo(silence) >= 0
                        ? "has been silent for " + silent.toSeconds() + " s"
                        : known.match() == 0
                                ? "has acknowledged no entries yet"
                                : "is " + behind(member) + " entries behind";
        return member.id() + " " + what;
    }

    private Progress progress(Member member) {
        if (member.id().equals(status.self())) {
            return new Progress(status.last().index(), 0);
        }
        Progress known = status.progress().get(member.id());
        if (known == null) {
            throw new IllegalArgumentException("the leader tracks no progress for node " + member.id());
        }
        return known;
    }
}
