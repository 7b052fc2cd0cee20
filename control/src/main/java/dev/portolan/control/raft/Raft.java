package dev.portolan.control.raft;

import dev.portolan.control.raft.Message.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One node's Raft state machine. A driver feeds it events ({@link #receive}, {@link #propose}, {@link #forced}) and calls {@link #turn} to get the messages to send. All times are nanoseconds since the node started. Not thread-safe.
 * 
 * <p>It includes these extensions from Ongaro's dissertation: PreVote with leader stickiness (section 9.6), CheckQuorum, single-server membership changes (4.1), leadership transfer (3.10) and ReadIndex (6.4).
 * 
 * <p>In addition, the membership records a disk ID for each voter, and only votes and acknowledgements with that ID count. A node that lost its disk could otherwise vote twice in a term, or be counted for entries it no longer has.
 */
public final class Raft {
    private final NodeName self;
    private final long disk;
    private final OwnLog log;
    private final MembersHistory members;
    private final Elections elections;
    private final Letters letters = new Letters();

    /**
 * Creates a follower from its persistent state.
 * @param disk the ID of this node's data directory; never {@link Member#UNKNOWN}
 * @param log the recovered log
 * @param founding the members of a new cluster, all of which must be up to bootstrap it, or empty for a joining node. A membership in the log takes precedence. If all initial members lose their disks, they bootstrap a new cluster
 */
    public Raft(
            NodeName self,
            long disk,
            Timing timing,
            Log log,
            BallotBox ballots,
            Members founding,
            RandomGenerator random,
            long now) {
        this.self = self;
        this.disk = disk;
        this.log = new OwnLog(log, founding, disk);
        this.members = this.log.members();
        this.elections =
                new Elections(self, disk, timing, ballots, log, this.log, letters, random, now);
    }

    // Events

    /**
 * Processes a message from a peer.
 */
    public void receive(NodeName from, Message message, long now) {
        if (elections.excluded() != null) {
            return;
        }
        switch (message) {
            case Message.AskVote ask -> elections.answer(from, ask, now);
            case Message.Vote vote -> elections.count(from, vote, now);
            case Message.Append append -> {
                if (follows(from, append.term(), append.number(), now)) {
                    Message.Appended answer = log.take(append);
                    if (answer.matches()) {
                        letters.promise(from, answer);
                    } else {
                        letters.send(from, answer);
                    }
                }
            }
            case Message.Install install -> {
                if (follows(from, install.term(), install.number(), now)) {
                    log.take(install).ifPresent(answer -> letters.promise(from, answer));
                }
            }
            case Message.Appended appended -> {
                Leading leading = elections.leading();
                if (appended.term() > term()) {
                    elections.retire(appended.term(), now);
                } else if (leading != null && appended.term() == term()) {
                    leading.hear(from, appended, now);
                }
            }
            case Message.Receiving receiving -> {
                Leading leading = elections.leading();
                if (leading != null && receiving.term() == term()) {
                    leading.hear(from, receiving.disk(), now);
                }
            }
            case Message.TakeOver order -> {
                if (order.term() == term() && from.equals(elections.leader())) {
                    elections.campaign(true, now);
                }
            }
            case Message.Excluded exclusion -> {
                if (exclusion.since() >= members.since()) {
                    elections.leave(exclusion.term(), exclusion.reason(), now);
                }
            }
        }
    }

    private boolean follows(NodeName from, long term, long number, long now) {
        boolean isNew = elections.follow(from, term, now);
        if (!isNew) {
            letters.send(from, new Message.Appended(term(), number, false, 0, disk));
        }
        return isNew;
    }

    /**
 * Treats part of a large message as contact with its sender. On a slow link, one message can take longer than an election timeout.
 */
    public void arriving(NodeName from, long now) {
        Leading leading = elections.leading();
        if (elections.excluded() != null) {
            return;
        }
        if (leading != null) {
            leading.arriving(from, now);
        } else if (elections.isHopeful(from)) {
            elections.hear(now);
            letters.send(from, new Message.Receiving(term(), disk));
        }
    }

    /**
 * Resets the election timer for a heartbeat that a {@link Echo} handled.
 * @param at the time of the heartbeat, which may be in the past
 */
    public void echoed(NodeName from, long term, long at) {
        if (term == term() && from.equals(elections.leader())) {
            elections.heard(at);
        }
    }

    /**
 * Appends commands to the leader's log.
 * @return the position of the first, or empty if this node is not the leader or is transferring leadership
 */
    public Optional<Position> propose(List<byte[]> commands) {
        Leading leading = elections.leading();
        return leading == null || leading.isHandingOver()
                ? Optional.empty()
                : Optional.of(log.append(term(), Entry.Kind.COMMAND, commands));
    }

    /**
 * Reports that all appended entries are durable.
 */
    public void forced() {
        Leading leading = elections.leading();
        if (leading != null) {
            leading.forced(log.last().index());
        }
    }

    /**
 * Advances the commit index to an entry that a leader has reported as committed, if this log contains it.
 */
    public void committed(Position entry) {
        if (entry.index() > log.committed() && log.has(entry)) {
            log.commit(entry.index());
        }
    }

    /**
 * Reports that the state machine has been restored from {@link #toInstall}.
 */
    public void installed(long now) {
        log.installed()
                .ifPresent(answer -> {
                    NodeName from = elections.leader();
                    if (from != null && answer.term() == term()) {
                        letters.promise(from, answer);
                    }
                    elections.waitForLeader(now);
                });
    }

    /**
 * Abandons {@link #toInstall}, for example because the node that holds its data is gone. The leader will send another snapshot.
 */
    public void notInstalled() {
        log.notInstalled();
    }

    // Membership changes, leadership transfer and reads

    /**
 * Proposes a membership change. A node joins as a {@link Member#joining}, possibly replacing a node of the same name that lost its disk, and is promoted once it has caught up. At most one voter can be removed at a time.
 * @param next a membership derived from the current {@link #status}
 * @return the position of the configuration entry, or empty if this node is not the leader, the previous change is uncommitted, no active quorum would remain, or {@code next} is not a valid single change
 */
    public Optional<Position> change(Members next, long now) {
        return members.newest().canBecome(next) ? put(next, now) : Optional.empty();
    }

    private Optional<Position> put(Members next, long now) {
        Leading leading = elections.leading();
        if (leading == null || !leading.canBecome(next, now)) {
            return Optional.empty();
        }
        log.append(term(), next);
        leading.meet(now);
        return Optional.of(log.last());
    }

    /**
 * Starts a transfer to another voter, which gets TimeoutNow once its log is up to date. The transfer is aborted after an election timeout. Returns false if it cannot start.
 */
    public boolean handOver(NodeName to, long now) {
        Leading leading = elections.leading();
        if (leading == null || to.equals(self) || !members.newest().votes(to)) {
            return false;
        }
        leading.handOver(to, now);
        return true;
    }

    /**
 * Starts a linearizable read at the current commit index. The read may be served once {@link #isConfirmed} returns true.
 * @return empty if this node is not the leader or has not yet committed an entry in its term
 */
    public Optional<Ticket> read(long now) {
        Leading leading = elections.leading();
        return leading == null || !leading.hasBegun()
                ? Optional.empty()
                : Optional.of(new Ticket(log.at(log.committed()), term(), leading.ask(now)));
    }

    /**
 * A pending ReadIndex request.
 * @param committed the last committed entry when the read started
 * @param number the sequence number of the last request sent before the read
 */
    public record Ticket(Position committed, long term, long number) {}

    /**
 * Returns true if a quorum has confirmed that this node was still the leader when the read started.
 */
    public boolean isConfirmed(Ticket ticket) {
        Leading leading = elections.leading();
        return leading != null && term() == ticket.term() && leading.isConfirmed(ticket.number());
    }

    // Outputs and state

    /**
 * Runs the timers, advances the commit index, and returns the messages to send.
 */
    public Outbox turn(long now) {
        Leading leading = elections.leading();
        if (leading != null) {
            lead(leading, now);
        } else {
            elections.ask(now);
        }
        if (elections.excluded() != null) {
            letters.clear();
        }
        return letters.take();
    }

    /**
 * Returns a responder for heartbeats if this node is following a leader. It may be used once the log is synced, and stays valid until the term or the leader changes.
 */
    public Optional<Echo> echo() {
        NodeName leader = elections.leader();
        boolean isFollowing =
                elections.leading() == null
                        && elections.excluded() == null
                        && log.installing().isEmpty();
        return leader != null && isFollowing
                ? Optional.of(new Echo(leader, term(), log.last(), log.committed(), disk))
                : Optional.empty();
    }

    /**
 * Returns the time at which {@link #turn} must be called if no event arrives.
 */
    public long wakeAt() {
        Leading leading = elections.leading();
        return leading == null ? elections.dueAt() : leading.wakeAt();
    }

    /**
 * Returns the commit index. Apply entries up to it only after the log is synced.
 */
    public long committed() {
        return log.committed();
    }

    /**
 * Returns the snapshot that the driver must restore, if any. Until {@link #installed} or {@link #notInstalled} is called, this node accepts no entries and does not campaign.
 */
    public Optional<Snapshot> toInstall() {
        return log.installing();
    }

    /**
 * Returns the reason why this node was excluded from the cluster, if it was. An excluded node sends no messages.
 */
    public Optional<Reason> excluded() {
        return Optional.ofNullable(elections.excluded());
    }

    /**
 * Returns true if this node is the leader and has committed an entry in its term.
 */
    public boolean isLeading() {
        Leading leading = elections.leading();
        return leading != null && leading.hasBegun();
    }

    /**
 * Returns {@code currentTerm}.
 */
    public long term() {
        return elections.term();
    }

    /**
 * Returns the leader of the current term, if known.
 */
    public Optional<NodeName> leader() {
        return Optional.ofNullable(elections.leader());
    }

    /**
 * Returns the voters that did not respond to the previous campaign. Empty while a leader is known.
 */
    public List<NodeName> silent() {
        return elections.silent();
    }

    /**
 * Returns the latest membership, which may be uncommitted.
 */
    public Members members() {
        return members.newest();
    }

    /**
 * Returns the log index of the latest membership, or 0 if it comes from the settings.
 */
    public long membersSince() {
        return members.since();
    }

    /**
 * Returns the membership at a committed index that {@link #forget} has not discarded.
 */
    public Members membersAt(long index) {
        return members.at(index).getValue();
    }

    /**
 * Discards the membership history that a snapshot at {@code index} makes unnecessary.
 */
    public void forget(long index) {
        members.forget(index);
    }

    public Status status(long now) {
        Leading leading = elections.leading();
        return new Status(
                self,
                elections.role(),
                term(),
                leader(),
                log.committed(),
                log.last(),
                members.newest(),
                members.since(),
                leading == null ? Map.of() : leading.progress(now));
    }

    private void lead(Leading current, long now) {
        if (!current.isFollowed(now)) {
            elections.retire(term(), now);
            return;
        }
        log.commit(current.committed(now));
        if (members.since() <= log.committed() && !members.newest().votes(self)) {
            current.leave(now);
        }
        current.nextMembers(now).ifPresent(next -> put(next, now));
        current.send(now);
    }
}
