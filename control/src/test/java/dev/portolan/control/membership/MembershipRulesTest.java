package dev.portolan.control.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Status;
import dev.portolan.control.raft.Status.Progress;
import dev.portolan.model.control.ControlCluster.Refused;
import dev.portolan.model.control.ControlCluster.Refused.Reason;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the membership rules on clusters written as {@code a b:200000 c:silent d:joining}. The first node is the leader, at index 1,000,000. A suffix gives a node's lag in entries, or its state.
 */
class MembershipRulesTest {
    private static final long LAST = 1_000_000;
    private static final Duration SILENCE = Duration.ofSeconds(2);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    # cluster                  | remove | force | expected error
                    a b c                      | b      | false | -
                    a b c                      | a      | false | -
                    a b c:silent               | c      | false | -
                    a b:200000 c:silent        | c      | false | -
                    a b                        | a      | false | -
                    a b:joining                | b      | false | -
                    a b c d e:silent           | d      | false | -
                    a b c d:silent e:silent    | e      | false | -
                    a                          | a      | false | a is the only node that votes
                    a                          | a      | true  | a is the only node that votes
                    a b:joining                | a      | true  | a is the only node that votes
                    a b c                      | x      | true  | there is no node x; the nodes are a, b, c
                    a b c:silent               | b      | false | c has been silent for 12 s; bring back or remove
                    a b c:silent               | b      | true  | c has been silent for 12 s; bring back or remove
                    a b c:new                  | b      | true  | c has acknowledged no entries yet; bring back or remove
                    a b c d:silent e:silent    | c      | false | d has been silent for 12 s, e has been silent for 12 s;
                    a b c:200000               | b      | false | c is 200000 entries behind; wait, or use --force
                    a b c:200000               | b      | true  | -
                    a b c:9000                 | b      | false | -
                    """)
    void aNodeMayGoWhereTheOthersCanGoOn(
            String cluster, String removed, boolean force, String refusal) {
        Ruling<Members> ruling =
                MembershipRules.remove(leading(cluster), new NodeName(removed), force, SILENCE);

        if (refusal == null) {
            assertThat(granted(ruling))
                    .isEqualTo(leading(cluster).members().without(new NodeName(removed)));
        } else {
            assertThat(refused(ruling).why()).contains(refusal);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # cluster   | name | host     | port | reason | expected error
                    a b         | b    | 10.0.0.9 | 7443 | EXISTS | b already belongs to the cluster, at 10.0.0.2:7443
                    a b         | c    | 10.0.0.2 | 7443 | EXISTS | 10.0.0.2:7443 is already the address of b
                    a b c d e f | g    | 10.0.0.7 | 7443 | UNSAFE | remove one first
                    a           | b    | 0.0.0.0  | 7443 | UNSAFE | is a wildcard address
                    """)
    void aNodeThatIsAddedNeedsANameAndAnAddressOfItsOwn(
            String cluster, String name, String host, int port, Reason reason, String words) {
        Refused refused = refused(MembershipRules.add(leading(cluster), address(name, host, port)));

        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(refused.why()).contains(words);
    }

    @Test
    void aNodeThatIsAddedDoesNotVoteYet() {
        Members next = granted(MembershipRules.add(leading("a"), address("b", "10.0.0.2", 7443)));

        assertThat(next).hasToString("a,b (joining)");
    }

    @Test
    void nobodyCanJoinANodeThatOnlyItsOwnMachineReaches() {
        Status alone = at(leading("a"), new NodeAddress(new NodeName("a"), "127.0.0.1", 7443));

        assertThat(refused(MembershipRules.add(alone, address("b", "10.0.0.2", 7443))).why())
                .isEqualTo(
                        "a is at 127.0.0.1, where b cannot reach it: set its control.raft to a routable address and restart it");
        assertThat(granted(MembershipRules.add(alone, address("b", "127.0.0.1", 7444))).all())
                .hasSize(2);
    }

    @Test
    void aNodeThatIsAloneMayMove() {
        NodeAddress moved = new NodeAddress(new NodeName("a"), "10.0.0.9", 7443);

        assertThat(MembershipRules.atOwnAddress(leading("a"), moved))
                .contains(new Members(List.of(new Member(moved, true, 1))));
        assertThat(MembershipRules.atOwnAddress(at(leading("a"), moved), moved)).isEmpty();
        assertThat(MembershipRules.atOwnAddress(leading("a b"), moved)).isEmpty();
    }

    @Test
    void oneChangeAtATime() {
        Status busy = changing(leading("a b c"));

        assertThat(refused(MembershipRules.add(busy, address("d", "10.0.0.4", 7443))).reason())
                .isEqualTo(Reason.BUSY);
        assertThat(
                        refused(MembershipRules.remove(busy, new NodeName("b"), false, SILENCE))
                                .reason())
                .isEqualTo(Reason.BUSY);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            nullValues = "-",
            textBlock =
                    """
                    # cluster         | to | new leader | expected error
                    a b:20 c:10       | -  | c          | -
                    a b:20 c:10       | b  | b          | -
                    a b c             | a  | a          | -
                    a b c:joining     | -  | b          | -
                    a b:silent c:10   | -  | c          | -
                    a                 | -  | -          | a is the only node that votes
                    a b:silent c:20000| -  | -          | b has been silent for 12 s, c is 20000 entries behind
                    a b c             | x  | -          | there is no node x
                    a b c:joining     | c  | -          | c does not vote yet
                    a b c:silent      | c  | -          | c cannot become leader: c has been silent for 12 s
                    """)
    void aNodeThatHasEverythingTakesOver(
            String cluster, String to, String successor, String refusal) {
        Ruling<NodeName> ruling =
                MembershipRules.successor(
                        leading(cluster), Optional.ofNullable(to).map(NodeName::new), SILENCE);

        if (refusal == null) {
            assertThat(granted(ruling)).hasToString(successor);
        } else {
            assertThat(refused(ruling).why()).contains(refusal);
        }
    }

    @Test
    void aFollowerIsNotAsked() {
        Status leader = leading("a b");
        Status follower =
                new Status(
                        new NodeName("b"),
                        Status.Role.FOLLOWER,
                        3,
                        leader.leader(),
                        LAST,
                        leader.last(),
                        leader.members(),
                        1,
                        Map.of());

        assertThatThrownBy(
                        () -> MembershipRules.remove(follower, new NodeName("a"), false, SILENCE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    static Status leading(String cluster) {
        Members members = Members.NONE;
        Map<NodeName, Progress> progress = new HashMap<>();
        for (String word : cluster.split(" ")) {
            NodeName id = new NodeName(word.substring(0, 1));
            String state = word.substring(Math.min(2, word.length()));
            int number = members.all().size() + 1;
            members =
                    members.with(
                            new Member(
                                    new NodeAddress(id, "10.0.0." + number, 7443),
                                    !state.equals("joining"),
                                    number));
            if (number > 1) {
                progress.put(id, progress(state));
            }
        }
        return new Status(
                new NodeName("a"),
                Status.Role.LEADER,
                3,
                Optional.of(new NodeName("a")),
                LAST,
                new Position(LAST, 3),
                members,
                1,
                progress);
    }

    private static Progress progress(String state) {
        return switch (state) {
            case "silent" -> new Progress(LAST, Duration.ofSeconds(12).toNanos());
            case "new" -> new Progress(0, 0);
            case "joining" -> new Progress(500_000, 0);
            case "" -> new Progress(LAST, 0);
            default -> new Progress(LAST - Long.parseLong(state), 0);
        };
    }

    private static Status at(Status status, NodeAddress peer) {
        return changed(status, new Members(List.of(new Member(peer, true, 1))), status.since());
    }

    private static Status changing(Status status) {
        return changed(status, status.members(), LAST + 1);
    }

    private static Status changed(Status status, Members members, long since) {
        return new Status(
                status.self(),
                status.role(),
                status.term(),
                status.leader(),
                status.committed(),
                status.last(),
                members,
                since,
                status.progress());
    }

    private static NodeAddress address(String name, String host, int port) {
        return new NodeAddress(new NodeName(name), host, port);
    }

    private static <T> T granted(Ruling<T> ruling) {
        return switch (ruling) {
            case Ruling.Granted<T> granted -> granted.next();
            case Ruling.Denied<T> denied -> throw new AssertionError(denied.refusal().why());
        };
    }

    private static Refused refused(Ruling<?> ruling) {
        assertThat(ruling).isInstanceOf(Ruling.Denied.class);
        return ((Ruling.Denied<?>) ruling).refusal();
    }
}
