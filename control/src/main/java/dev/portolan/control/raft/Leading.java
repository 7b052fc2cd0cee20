package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leader's state and behavior for one term: log replication, commitment, ReadIndex, learner promotion and leadership transfer. Not thread-safe.
 */
final class Leading {
    /**
 * The size limit for the entries in one AppendEntries request.
 */
    private static final int BATCH = 512 * 1024;

    /**
 * The time for which a new commit index may wait to be piggybacked on entries.
 */
    private static final long NEWS_WAIT = 1_000_000;

    /**
 * The time that the fastest quorum gets to confirm a read before all voters are sent a heartbeat.
 */
    private static final long CONFIRMING = 2_000_000;

    private final NodeName self;
    private final long term;
    private final long begin;
    private final Log log;
    private final MembersHistory members;
    private final long election;
    private final long heartbeat;
    private final Letters letters;
    private final Map<NodeName, Follower> followers = new HashMap<>();
    private long numbers;
    private long forced;
    private long asked;

    /**
 * The time since which reads have been waiting for a quorum.
 */
    private long askedAt;

    private long committed;
    private long committedAt;
    private @Nullable NodeName successor;
    private long handoverUntil;

    /**
 * Starts a term as leader.
 * @param first the term's no-op entry, already appended
 * @param committed this node's commit index
 */
    Leading(
            NodeName self,
            Position first,
            Log log,
            MembersHistory members,
            Timing timing,
            long committed,
            Letters letters,
            long now) {
        this.committed = committed;
        this.self = self;
        this.term = first.term();
        this.begin = first.index();
        this.log = log;
        this.members = members;
        this.election = timing.election().toNanos();
        this.heartbeat = timing.heartbeat().toNanos();
        this.letters = letters;
        meet(now);
    }

    /**
 * Returns true once an entry of this term is committed. Until then the leader's commit index may be stale.
 */
    boolean hasBegun() {
        return committed >= begin;
    }

    boolean isHandingOver() {
        return successor != null;
    }

    /**
 * Returns true if a quorum responded within the election timeout (CheckQuorum). If not, another leader may exist.
 */
    boolean isFollowed(long now) {
        return isFollowed(members.newest(), now);
    }

    private boolean isFollowed(Members by, long now) {
        return by.isMajority(member -> {
            Follower follower = followers.get(member.id());
            return member.id().equals(self)
                    || (follower != null && now - follower.heardAt < election);
        });
    }

    void forced(long index) {
        forced = index;
    }

    /**
 * Starts a ReadIndex round and returns the sequence number to pass to {@link #isConfirmed}.
 */
    long ask(long now) {
        if (isConfirmed(asked)) {
            askedAt = now;
        }
        asked = numbers;
        return asked;
    }

    /**
 * Returns true if a quorum has responded to requests sent after {@code sequence}.
 */
    boolean isConfirmed(long ticket) {
        return members.newest()
                .isMajority(member -> {
                    Follower follower = followers.get(member.id());
                    return member.id().equals(self)
                            || (follower != null && follower.answered > ticket);
                });
    }

    /**
 * Marks a follower as active when it reports that a large message is still arriving.
 */
    void hear(NodeName from, long disk, long now) {
        Follower follower = followers.get(from);
        if (follower != null && follower.member.isKnownBy(disk)) {
            follower.heardAt = now;
        }
    }

    /**
 * Marks a follower as active while its own large message is arriving, because its responses may be queued behind it.
 */
    void arriving(NodeName from, long now) {
        Follower follower = followers.get(from);
        if (follower != null) {
            follower.heardAt = now;
        }
    }

    void hear(NodeName from, Message.Appended answer, long now) {
        Follower follower = followers.get(from);
        if (follower == null) {
            return;
        }
        if (!follower.member.isKnownBy(answer.disk())) {
            if (members.since() <= committed) {
                letters.send(
                        from,
                        new Message.Excluded(
                                term, committed, Message.Excluded.Reason.ANOTHER_DISK));
            }
        } else if (follower.disk != Member.UNKNOWN && follower.disk != answer.disk()) {
            // The learner restarted with a new disk and has lost the entries it was sent.
            followers.put(from, newcomer(follower.member, now));
        } else {
            follower.hear(answer, now);
        }
    }

    /**
 * Advances the commit index to the highest entry that is durable on a quorum, provided that the entry is from this term (dissertation section 3.6.2). Returns the commit index.
 */
    long committed(long now) {
        List<Member> voters = members.newest().voters();
        long[] matches = new long[voters.size()];
        for (int i = 0; i < matches.length; i++) {
            NodeName id = voters.get(i).id();
            Follower follower = followers.get(id);
            matches[i] = id.equals(self) ? forced : follower == null ? 0 : follower.match;
        }
        Arrays.sort(matches);
        long index =
                matches.length == 0 ? 0 : matches[matches.length - members.newest().majority()];
        if (index > committed && index >= begin) {
            committed = index;
            committedAt = now;
        }
        return committed;
    }

    /**
 * Returns a membership that promotes one caught-up learner to voter, if there is one and a change is allowed.
 */
    Optional<Members> nextMembers(long now) {
        long last = log.last().index();
        for (Follower follower : followers.values()) {
            Member member = follower.member;
            if (!member.votes()
                    && follower.hasCaughtUp(last, now, election)
                    && mayChangeMembers()) {
                Member voter = new Member(member.peer(), true, follower.disk);
                return Optional.of(members.newest().with(voter));
            }
        }
        return Optional.empty();
    }

    /**
 * Returns true if the previous change is committed and a quorum of {@code next} is active. Without that quorum, the change could be neither committed nor reverted.
 */
    boolean canBecome(Members next, long now) {
        return mayChangeMembers() && isFollowed(next, now);
    }

    private boolean mayChangeMembers() {
        return hasBegun() && members.since() <= committed && successor == null;
    }

    /**
 * Adds and removes progress trackers to match the latest membership.
 */
    void meet(long now) {
        Members all = members.newest();
        followers
                .values()
                .removeIf(known -> all.find(known.member.id()).filter(known::isStill).isEmpty());
        for (Member member : all.all()) {
            if (!member.id().equals(self)) {
                followers.computeIfAbsent(member.id(), id -> newcomer(member, now)).member = member;
            }
        }
    }

    private Follower newcomer(Member member, long now) {
        return new Follower(member, log.last().index(), numbers, now);
    }

    void handOver(NodeName to, long now) {
        successor = to;
        handoverUntil = now + election;
    }

    /**
 * Transfers leadership to the most up-to-date active voter. Called once this node is no longer a voter.
 */
    void leave(long now) {
        if (successor == null) {
            followers.values().stream()
                    .filter(follower ->
                            follower.member.votes() && now - follower.heardAt < election)
                    .max(Comparator.comparingLong(follower -> follower.match))
                    .ifPresent(follower -> handOver(follower.member.id(), now));
        }
    }

    /**
 * Sends the entries, heartbeats, snapshots and TimeoutNow that are due.
 */
    void send(long now) {
        boolean isAsking = !isConfirmed(asked);
        followers.forEach(
                (id, follower) -> send(id, follower, isAsking && isAsked(follower, now), now));
        NodeName next = successor;
        if (next != null) {
            Follower follower = followers.get(next);
            if (now - handoverUntil >= 0 || follower == null) {
                successor = null;
            } else if (follower.match == log.last().index()) {
                letters.send(next, new Message.TakeOver(term));
            }
        }
    }

    /**
 * Returns the time at which the next message is due if no event arrives.
 */
    long wakeAt() {
        long at = Long.MAX_VALUE;
        boolean isAsking = !isConfirmed(asked);
        for (Follower follower : followers.values()) {
            at = Math.min(at, follower.sentAt + heartbeat);
            if (isAsking && canConfirm(follower)) {
                at = Math.min(at, askedAt + CONFIRMING);
            }
            if (follower.toldCommitted < committed) {
                at = Math.min(at, committedAt + NEWS_WAIT);
            }
        }
        return at;
    }

    /**
 * Returns each follower's progress, for status reports.
 */
    Map<NodeName, Status.Progress> progress(long now) {
        Map<NodeName, Status.Progress> progress = new HashMap<>();
        followers.forEach((id, follower) ->
                progress.put(
                        id,
                        new Status.Progress(
                                follower.match,
                                Math.max(0, now - follower.heardAt),
                                follower.takes())));
        return progress;
    }

    /**
 * Returns true if a pending read needs a heartbeat to this follower. At first only the fastest quorum gets one.
 */
    private boolean isAsked(Follower follower, long now) {
        if (!canConfirm(follower)) {
            return false;
        }
        long nearer =
                followers.values().stream()
                        .filter(other -> other.member.votes() && isNearer(other, follower, now))
                        .count();
        return now - askedAt >= CONFIRMING || nearer < members.newest().majority() - 1;
    }

    /**
 * Returns true if the follower is a voter and has been sent nothing since the last read started.
 */
    private boolean canConfirm(Follower follower) {
        return follower.member.votes() && follower.sent <= asked;
    }

    private boolean isNearer(Follower one, Follower other, long now) {
        boolean isSilent = now - one.heardAt >= 2 * heartbeat;
        return isSilent == now - other.heardAt >= 2 * heartbeat
                ? one.takes() < other.takes()
                : !isSilent;
    }

    private void send(NodeName id, Follower follower, boolean isAsked, long now) {
        if (follower.next <= log.base().index()) {
            install(id, follower, now);
            return;
        }
        boolean silent = true;
        while (follower.takesEntries() && follower.next <= log.last().index()) {
            List<Entry> entries = log.read(follower.next, BATCH);
            append(id, follower, entries, now);
            follower.sentEntries(entries.size());
            silent = false;
        }
        if (silent
                && (follower.isDue
                        || now - follower.sentAt >= heartbeat
                        || isAsked
                        || (follower.toldCommitted < committed
                                && now - committedAt >= NEWS_WAIT))) {
            append(id, follower, List.of(), now);
        }
    }

    private void append(NodeName id, Follower follower, List<Entry> entries, long now) {
        long before = follower.next - 1;
        Position position = new Position(before, log.term(before));
        say(id, follower, new Message.Append(term, ++numbers, position, entries, committed), now);
        follower.toldCommitted = committed;
    }

    private void install(NodeName id, Follower follower, long now) {
        Snapshot snapshot =
                log.snapshot()
                        .orElseThrow(() ->
                                new IllegalStateException(
                                        "the log is compacted up to " + log.base() + " but has no snapshot"));
        say(id, follower, new Message.Install(term, ++numbers, snapshot), now);
        follower.sentSnapshot(snapshot.last().index());
    }

    private void say(NodeName id, Follower follower, Message message, long now) {
        follower.sent(numbers, now);
        letters.send(id, message);
    }
}
