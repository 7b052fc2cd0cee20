package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.Message.Appended;
import dev.portolan.control.raft.Message.Excluded.Reason;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Tests a single follower with hand-written messages.
 */
class FollowingTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");
    private static final NodeName D = new NodeName("d");
    private static final long DISK = 3;

    private final MemoryLog log = new MemoryLog((before, entry) -> {});
    private final Raft raft =
            new Raft(
                    C,
                    DISK,
                    new Timing(Duration.ofSeconds(1), Duration.ofMillis(100)),
                    log,
                    new MemoryBallots((term, vote) -> {}),
                    known(A, B, C),
                    new Random(1),
                    0);

    @Test
    void takesWhatANewLeaderHasInThePlaceOfWhatItHas() {
        send(A, 1, Position.START, entry(1, 1), entry(2, 1), entry(3, 1));
        send(B, 2, new Position(1, 1), entry(2, 2), entry(3, 2));
        assertThat(log.last()).isEqualTo(new Position(3, 2));
        assertThat(log.term(2)).isEqualTo(2);
    }

    @Test
    void promisesNothingToALeaderWhoseEntriesItHasReplaced() {
        send(A, 1, Position.START, entry(1, 1), entry(2, 1));
        send(B, 2, Position.START, entry(1, 2));
        assertThat(raft.turn(0).onceForced())
                .containsExactly(new Letter(B, new Appended(2, 1, true, 1, DISK)));
    }

    @Test
    void takesNothingBackForAMessageThatComesLate() {
        send(A, 1, Position.START, entry(1, 1), entry(2, 1));
        send(A, 1, Position.START, entry(1, 1));
        assertThat(log.last().index()).isEqualTo(2);
    }

    @Test
    void doesNotTakeForCommittedWhatItHasFromAnotherLeader() {
        send(A, 1, Position.START, entry(1, 1), entry(2, 1), entry(3, 1));
        raft.receive(B, new Message.Append(2, 1, new Position(1, 1), List.of(), 3), 0);
        assertThat(raft.committed()).isEqualTo(1);
    }

    @Test
    void asksForNothingWhileItTakesASnapshotIn() {
        Snapshot snapshot = new Snapshot(new Position(10, 1), known(A, B, C), new byte[0]);
        raft.receive(A, new Message.Install(1, 1, snapshot), 0);
        raft.receive(A, new Message.Append(1, 2, new Position(10, 1), List.of(), 10), 0);
        assertThat(raft.turn(0).now())
                .containsExactly(new Letter(A, new Appended(1, 2, false, 10, DISK)));
        raft.installed(0);
        assertThat(raft.turn(0).onceForced())
                .containsExactly(new Letter(A, new Appended(1, 1, true, 10, DISK)));
    }

    @Test
    void saysWhatItHasOnceASnapshotCannotBeHad() {
        Snapshot snapshot = new Snapshot(new Position(10, 1), known(A, B, C), new byte[0]);
        raft.receive(A, new Message.Install(1, 1, snapshot), 0);
        raft.notInstalled();
        raft.receive(A, new Message.Append(1, 2, new Position(10, 1), List.of(), 10), 0);
        assertThat(raft.turn(0).now())
                .containsExactly(new Letter(A, new Appended(1, 2, false, 0, DISK)));
    }

    @Test
    void anEchoSaysWhatRaftWouldAndLeavesTheRestToIt() {
        haveTwoCommitted();
        Echo echo = raft.echo().orElseThrow();
        Message.Append heartbeat = new Message.Append(1, 7, new Position(2, 1), List.of(), 2);
        raft.receive(A, heartbeat, 0);
        assertThat(echo.answer(A, heartbeat))
                .contains(raft.turn(0).onceForced().getLast().message());

        Position end = new Position(2, 1);
        assertThat(
                        List.of(
                                new Message.Append(2, 7, end, List.of(), 2),
                                new Message.Append(1, 7, new Position(1, 1), List.of(), 2),
                                new Message.Append(1, 7, end, List.of(entry(3, 1)), 2),
                                new Message.Append(1, 7, end, List.of(), 3),
                                new Message.TakeOver(1)))
                .allSatisfy(message -> assertThat(echo.answer(A, message)).isEmpty());
        assertThat(echo.answer(B, heartbeat)).isEmpty();
    }

    @Test
    void anEchoHoldsUntilAnotherTermBegins() {
        haveTwoCommitted();
        Echo echo = raft.echo().orElseThrow();
        assertThat(echo.agreesWith(raft.echo())).isTrue();
        askedBy(B, new Position(2, 1));
        assertThat(echo.agreesWith(raft.echo())).isFalse();
    }

    @Test
    void doesNotStandWhileItsLeaderIsAnsweredByAnEcho() {
        haveTwoCommitted();
        long later = Duration.ofSeconds(10).toNanos();
        raft.echoed(A, 1, later);
        assertThat(raft.turn(later).now()).isEmpty();
        assertThat(raft.wakeAt()).isGreaterThan(later);
        raft.echoed(A, 0, 2 * later);
        raft.echoed(B, 1, 2 * later);
        assertThat(raft.wakeAt()).isLessThan(2 * later);
    }

    @Test
    void standsNoMoreOnceItHearsALeader() {
        raft.turn(Duration.ofSeconds(10).toNanos());
        assertThat(raft.status(0).role()).isEqualTo(Status.Role.CANDIDATE);
        send(A, 0, Position.START);
        assertThat(raft.status(0).role()).isEqualTo(Status.Role.FOLLOWER);
    }

    @Test
    void doesNotVoteForANodeThatHasLess() {
        send(A, 1, Position.START, entry(1, 1), entry(2, 1));
        assertThat(askedBy(B, new Position(1, 1)))
                .contains(new Letter(B, new Message.Vote(2, false, false, DISK)));
    }

    @Test
    void votesForANodeThatItDoesNotKnowYetIfThatHasMore() {
        haveTwoCommitted();
        assertThat(askedBy(D, new Position(5, 1)))
                .contains(new Letter(D, new Message.Vote(2, false, true, DISK)));
    }

    /**
 * The message carries the commit index, because a removed node may hold a membership that was never committed.
 */
    @Test
    void saysUpToWhichEntryANodeIsKnownNotToBelong() {
        haveTwoCommitted();
        assertThat(askedBy(D, new Position(1, 1)))
                .contains(new Letter(D, new Message.Excluded(1, 2, Reason.REMOVED)));
    }

    @Test
    void doesNotLeadByWhatTheClusterWasBeforeItLostItsDisk() {
        Members alone = Members.NONE.with(new Member(SimulatedCluster.peer(C), true, DISK + 1));
        send(
                A,
                1,
                Position.START,
                new Entry(new Position(1, 1), Entry.Kind.MEMBERS, Members.CODEC.encode(alone)));
        raft.turn(Duration.ofSeconds(10).toNanos());
        assertThat(raft.status(0).role()).isNotEqualTo(Status.Role.LEADER);
    }

    @Test
    void believesThatItIsExcludedByMembersThatItKnowsItself() {
        Members others = known(A, B).with(new Member(SimulatedCluster.peer(C), true, DISK + 1));
        byte[] payload = Members.CODEC.encode(others);
        send(A, 1, Position.START, new Entry(new Position(1, 1), Entry.Kind.MEMBERS, payload));
        Reason reason = Reason.ANOTHER_DISK;
        raft.receive(A, new Message.Excluded(1, 1, reason), 0);
        assertThat(raft.excluded()).contains(reason);
    }

    @Test
    void isSilentOnceItIsExcluded() {
        send(A, 1, Position.START, entry(1, 1));
        raft.receive(A, new Message.Excluded(1, 7, Reason.REMOVED), 0);
        raft.receive(B, new Message.AskVote(2, new Position(5, 1), false, false, 2), 0);
        assertThat(raft.turn(Duration.ofSeconds(10).toNanos()))
                .isEqualTo(new Outbox(List.of(), List.of()));
    }

    private void haveTwoCommitted() {
        byte[] members = Members.CODEC.encode(known(A, B, C));
        Entry first = new Entry(new Position(1, 1), Entry.Kind.MEMBERS, members);
        send(A, 1, Position.START, first, entry(2, 1));
        raft.committed(new Position(2, 1));
        raft.turn(0);
    }

    /**
 * Delivers a RequestVote long after the election timeout and returns the follower's messages.
 */
    private List<Letter> askedBy(NodeName candidate, Position last) {
        long later = Duration.ofSeconds(10).toNanos();
        long disk = candidate.equals(B) ? 2 : 4;
        raft.receive(candidate, new Message.AskVote(2, last, false, false, disk), later);
        return raft.turn(later).now();
    }

    private void send(NodeName leader, long term, Position before, Entry... entries) {
        raft.receive(leader, new Message.Append(term, 1, before, List.of(entries), 0), 0);
    }

    private static Entry entry(long index, long term) {
        return new Entry(new Position(index, term), Entry.Kind.COMMAND, new byte[0]);
    }

    private static Members known(NodeName... names) {
        Members members = Members.NONE;
        for (NodeName name : names) {
            members =
                    members.with(
                            new Member(
                                    SimulatedCluster.peer(name), true, members.all().size() + 1));
        }
        return members;
    }
}
