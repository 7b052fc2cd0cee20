package dev.portolan.control.raft;

import dev.portolan.control.raft.Message.Excluded.Reason;
import dev.portolan.control.raft.Status.Role;
import dev.portolan.model.control.NodeName;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The leader election part of {@link Raft}: terms, voting, PreVote, and the transitions between follower, candidate and leader. Not thread-safe.
 */
final class Elections {
    private final NodeName self;
    private final long disk;
    private final Timing timing;
    private final BallotBox ballots;
    private final Log log;
    private final OwnLog own;
    private final MembersHistory members;
    private final Letters letters;
    private final ElectionTimer timer;
    private @Nullable NodeName leader;
    private @Nullable Candidacy candidacy;
    private @Nullable Leading leading;
    private List<NodeName> silent = List.of();
    private @Nullable Reason excluded;
    private long heardLeaderAt;

    Elections(
            NodeName self,
            long disk,
            Timing timing,
            BallotBox ballots,
            Log log,
            OwnLog own,
            Letters letters,
            RandomGenerator random,
            long now) {
        this.self = self;
        this.disk = disk;
        this.timing = timing;
        this.ballots = ballots;
        this.log = log;
        this.own = own;
        this.members = own.members();
        this.letters = letters;
        this.timer = new ElectionTimer(timing, random);
        timer.tryAgain(now);
        if (members.newest().majority() == 1 && members.newest().votes(self)) {
            timer.ring(now);
        }
    }

    /**
 * Returns {@code currentTerm}.
 */
    long term() {
        return ballots.term();
    }

    /**
 * Returns the leader of the current term, or null if none is known.
 */
    @Nullable NodeName leader() {
        return leader;
    }

    /**
 * Returns the leader's state, or null if this node is not the leader.
 */
    @Nullable Leading leading() {
        return leading;
    }

    Role role() {
        return leading != null ? Role.LEADER : candidacy != null ? Role.CANDIDATE : Role.FOLLOWER;
    }

    /**
 * Returns the voters that did not respond to the previous campaign. Empty while a leader is known.
 */
    List<NodeName> silent() {
        return leader == null ? silent : List.of();
    }

    /**
 * Returns the reason why this node was excluded from the cluster, or null if it was not.
 */
    @Nullable Reason excluded() {
        return excluded;
    }

    /**
 * Returns the time at which the election timer expires.
 */
    long dueAt() {
        return timer.at();
    }

    // Voter

    /**
 * Handles a RequestVote or PreVote. While a leader is active the request is ignored, unless it is part of a leadership transfer.
 */
    void answer(NodeName from, Message.AskVote ask, long now) {
        boolean hasEverything = ask.last().compareTo(own.last()) >= 0;
        Optional<Reason> objection = members.objection(from, ask.disk(), own.committed());
        if (objection.isPresent()) {
            letters.send(from, new Message.Excluded(term(), own.committed(), objection.get()));
            if (!hasEverything) {
                return;
            }
            // An up-to-date candidate may have been added by an entry that this node lacks.
        }
        boolean isLeaderHeard =
                leading != null || (leader != null && timer.believes(heardLeaderAt, now));
        if (isLeaderHeard && !ask.handover()) {
            return;
        }
        if (ask.trial()) {
            boolean granted = ask.term() > term() && hasEverything;
            if (granted) {
                timer.giveWay(now);
            }
            long term = granted ? ask.term() : term();
            letters.send(from, new Message.Vote(term, true, granted, disk));
            return;
        }
        vote(from, ask.term(), hasEverything, now);
    }

    private void vote(NodeName from, long term, boolean hasEverything, long now) {
        boolean isFree =
                term > term() || (term == term() && ballots.vote().orElse(from).equals(from));
        boolean granted = isFree && hasEverything;
        if (term > term()) {
            retire(term, granted ? Optional.of(from) : Optional.empty(), now);
        } else if (granted && ballots.vote().isEmpty()) {
            ballots.record(term, Optional.of(from));
        }
        if (granted) {
            waitForLeader(now);
        }
        letters.send(from, new Message.Vote(term(), false, granted, disk));
    }

    // Candidate

    /**
 * Starts a PreVote round if the election timer has expired. The responses also reveal whether this node has been removed.
 */
    void ask(long now) {
        if (!timer.isDue(now)) {
            return;
        }
        timer.tryAgain(now);
        if (excluded == null
                && own.installing().isEmpty()
                && (members.newest().has(self, disk)
                        || members.mayLead(self, disk, own.committed()))) {
            stand(new Candidacy(term() + 1, true), false, now);
        }
    }

    /**
 * Increments the term and starts an election, if this node is eligible.
 * @param handover true if the leader requested the election with TimeoutNow
 */
    void campaign(boolean handover, long now) {
        if (own.installing().isEmpty() && members.mayLead(self, disk, own.committed())) {
            waitForLeader(now);
            ballots.record(term() + 1, Optional.of(self));
            letters.withdrawPromises();
            stand(new Candidacy(term(), false), handover, now);
        }
    }

    private void stand(Candidacy next, boolean handover, long now) {
        Candidacy before = candidacy;
        silent = before == null ? List.of() : before.silent(members.newest());
        leader = null;
        candidacy = next;
        Message ask = new Message.AskVote(next.term(), own.last(), next.isTrial(), handover, disk);
        for (Member member : members.newest().voters()) {
            if (!member.id().equals(self)) {
                letters.send(member.id(), ask);
            }
        }
        count(self, new Message.Vote(next.term(), next.isTrial(), true, disk), now);
    }

    /**
 * Counts a vote. Winning a PreVote round starts the election, and winning the election makes this node the leader.
 */
    void count(NodeName from, Message.Vote vote, long now) {
        if (vote.term() > term() && !(vote.trial() && vote.granted())) {
            retire(vote.term(), now);
            return;
        }
        Candidacy current = candidacy;
        if (current == null) {
            return;
        }
        current.count(from, vote);
        if (!current.isWon(members.newest())) {
            if (current.isRefusedBy(vote)) {
                // Probably a split vote. After a short random delay, one candidate is likely to run
                // alone.
                timer.tryAgain(now);
            }
            return;
        }
        if (current.isTrial()) {
            campaign(false, now);
        } else {
            lead(current, now);
        }
    }

    /**
 * Appends the term's no-op entry. At bootstrap, also appends a membership that records each voter's disk ID.
 */
    private void lead(Candidacy won, long now) {
        candidacy = null;
        leader = self;
        Position first = own.append(term(), Entry.Kind.BEGIN, List.of(new byte[0]));
        if (!members.newest().areKnown()) {
            own.append(term(), members.newest().on(won.ayes()));
        }
        leading = new Leading(self, first, log, members, timing, own.committed(), letters, now);
    }

    // Follower

    /**
 * Accepts the sender as the leader of {@code term}. Returns false if that term is stale.
 */
    boolean follow(NodeName from, long term, long now) {
        if (term < term()) {
            return false;
        }
        if (term > term() || candidacy != null) {
            retire(term, now);
        }
        if (leading != null) {
            throw new IllegalStateException(
                    "both " + self + " and " + from + " lead in term " + term);
        }
        leader = from;
        hear(now);
        return true;
    }

    boolean isHopeful(NodeName node) {
        return node.equals(leader) || ballots.vote().filter(node::equals).isPresent();
    }

    void hear(long at) {
        heardLeaderAt = at;
        waitForLeader(at);
    }

    void waitForLeader(long now) {
        timer.waitForLeader(now);
    }

    /**
 * Records a contact that is reported late, unless a more recent one is known.
 */
    void heard(long at) {
        if (at > heardLeaderAt) {
            hear(at);
        }
    }

    /**
 * Steps down to a follower in {@code term}, with no known leader.
 */
    void retire(long term, long now) {
        retire(term, Optional.empty(), now);
    }

    private void retire(long term, Optional<NodeName> vote, long now) {
        if (term > term()) {
            ballots.record(term, vote);
            // The old leader must not count acknowledgements of entries that may now be truncated.
            letters.withdrawPromises();
        }
        if (leading != null
                && members.since() <= own.committed()
                && !members.newest().has(self, disk)) {
            excluded = Reason.REMOVED;
        }
        leading = null;
        leader = null;
        candidacy = null;
        waitForLeader(now);
    }

    /**
 * Steps down and marks this node as no longer a member.
 */
    void leave(long term, Reason reason, long now) {
        retire(Math.max(term, term()), now);
        excluded = reason;
    }
}
