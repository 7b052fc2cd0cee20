package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.Message.Appended;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Tests a single leader with hand-written responses.
 */
class LeadingTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");
    private static final long NOW = Duration.ofSeconds(5).toNanos();

    private final MemoryLog log = new MemoryLog((before, entry) -> {});
    private Raft raft;

    /**
 * Elects node a in term 2, with an entry from term 1 that no other node has.
 */
    @BeforeEach
    void lead() {
        Members members = Members.NONE.with(known(A, 1)).with(known(B, 2)).with(known(C, 3));
        log.append(List.of(new Entry(new Position(1, 1), Entry.Kind.BEGIN, new byte[0])));
        MemoryBallots ballots = new MemoryBallots((term, vote) -> {});
        ballots.record(1, Optional.of(A));
        Timing timing = new Timing(Duration.ofSeconds(1), Duration.ofMillis(100));
        raft = new Raft(A, 1, timing, log, ballots, members, new Random(1), 0);
        raft.turn(NOW);
        raft.receive(B, new Message.Vote(2, true, true, 2), NOW);
        raft.receive(B, new Message.Vote(2, false, true, 2), NOW);
        turn();
    }

    @Test
    void doesNotCountWhoHasAnEntryOfAnOlderTerm() {
        answer(B, 2, 1);
        assertThat(raft.committed()).isZero();
        answer(B, 2, 2);
        assertThat(raft.committed()).isEqualTo(2);
    }

    @Test
    void doesNotCountADiskThatTheClusterDoesNotKnow() {
        answer(B, 7, 2);
        assertThat(raft.committed()).isZero();
    }

    @Test
    void changesNobodyBeforeItHasCommittedAnEntryOfItsTerm() {
        Members fewer = raft.status(NOW).members().without(C);
        assertThat(raft.change(fewer, NOW)).isEmpty();
        answer(B, 2, 2);
        assertThat(raft.change(fewer, NOW)).isPresent();
    }

    @Test
    void letsOnlyOneGoAtATime() {
        answer(B, 2, 2);
        Members all = raft.status(NOW).members();
        assertThat(raft.change(all.without(B).without(C), NOW)).isEmpty();
        assertThat(
                        raft.change(
                                all.with(Member.founding(SimulatedCluster.peer(new NodeName("d")))),
                                NOW))
                .isEmpty();
        assertThat(raft.change(all.without(B), NOW)).isPresent();
        assertThat(raft.change(all.without(B).without(C), NOW)).isEmpty();
    }

    @Test
    void letsNobodyGoWhomItNeeds() {
        answer(B, 2, 2);
        Members all = raft.status(NOW).members();
        long later = NOW + Duration.ofMillis(900).toNanos();
        raft.receive(B, new Appended(2, 1, true, 2, 2), later);
        long silent = NOW + Duration.ofMillis(1_100).toNanos();
        assertThat(raft.change(all.without(B), silent)).isEmpty();
        assertThat(raft.change(all.without(C), silent)).isPresent();
    }

    @Test
    void readsAreConfirmedByAnswersToWhatWasSentAfterwards() {
        answer(B, 2, 2);
        Raft.Ticket ticket = raft.read(NOW).orElseThrow();
        raft.receive(B, new Appended(2, ticket.number(), true, 2, 2), NOW);
        assertThat(raft.isConfirmed(ticket)).isFalse();
        raft.receive(B, new Appended(2, ticket.number() + 1, true, 2, 2), NOW);
        assertThat(raft.isConfirmed(ticket)).isTrue();
    }

    @Test
    void aReadAsksTheNearestFirstAndSoonEverybody() {
        time(B, 5);
        time(C, 1);
        assertThat(raft.read(NOW)).isPresent();
        assertThat(asked(NOW)).containsExactly(C);
        assertThat(asked(NOW + Duration.ofMillis(1).toNanos())).isEmpty();
        assertThat(asked(NOW + Duration.ofMillis(2).toNanos())).containsExactly(B);
    }

    /**
 * Commits a command that the follower acknowledges after {@code millis}.
 */
    private void time(NodeName follower, int millis) {
        raft.propose(List.of(new byte[0]));
        long number = 0;
        for (Letter letter : raft.turn(NOW).now()) {
            if (letter.to().equals(follower) && letter.message() instanceof Message.Append append) {
                number = append.number();
            }
        }
        log.force();
        raft.forced();
        long disk = follower.equals(B) ? 2 : 3;
        long then = NOW + Duration.ofMillis(millis).toNanos();
        raft.receive(follower, new Appended(2, number, true, log.last().index(), disk), then);
        raft.turn(then);
    }

    private List<NodeName> asked(long now) {
        return raft.turn(now).now().stream().map(Letter::to).toList();
    }

    @Test
    void whoJoinsInThePlaceOfALostNodeHasNothing() {
        answer(B, 2, 2);
        answer(C, 3, 2);
        Members next = raft.status(NOW).members().with(Member.joining(SimulatedCluster.peer(C)));
        raft.change(next, NOW);
        answer(B, 2, 3);
        raft.receive(C, new Appended(2, 1, true, 2, 3), NOW);
        turn();
        assertThat(raft.status(NOW).progress().get(C).match()).isZero();
        assertThat(raft.status(NOW).members()).isEqualTo(next);
    }

    private void answer(NodeName from, long disk, long match) {
        raft.receive(from, new Appended(2, 1, true, match, disk), NOW);
        turn();
    }

    private void turn() {
        raft.turn(NOW);
        log.force();
        raft.forced();
        raft.turn(NOW);
    }

    private static Member known(NodeName id, long disk) {
        return new Member(SimulatedCluster.peer(id), true, disk);
    }
}
