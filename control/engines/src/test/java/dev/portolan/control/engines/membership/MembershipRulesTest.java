package dev.portolan.control.engines.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.control.raft.RaftStatus.Progress;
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
 * Tests the membership rules on clusters written as {@code a b:200000 c:silent d:joining}. The
 * first node is the leader, at index 1,000,000. A suffix gives a node's lag in entries, or its
 * state.
 */
class MembershipRulesTest {
    private static final long LAST_INDEX = 1_000_000;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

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
    void allowsRemovalOnlyIfQuorumRemains(
            String cluster, String removed, boolean force, String expectedError) {
        MembershipDecision<RaftMembership> decision =
                MembershipRules.remove(
                        leaderStatus(cluster), new NodeName(removed), force, ELECTION_TIMEOUT);

        if (expectedError == null) {
            assertThat(allowed(decision))
                    .isEqualTo(leaderStatus(cluster).membership().without(new NodeName(removed)));
        } else {
            assertThat(refused(decision).message()).contains(expectedError);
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
    void rejectsDuplicateUnreachableOrExcessNode(
            String cluster,
            String name,
            String host,
            int port,
            Reason reason,
            String expectedMessage) {
        Refused refused =
                refused(MembershipRules.add(leaderStatus(cluster), address(name, host, port)));

        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(refused.message()).contains(expectedMessage);
    }

    @Test
    void addsNodeAsLearner() {
        RaftMembership next =
                allowed(MembershipRules.add(leaderStatus("a"), address("b", "10.0.0.2", 7443)));

        assertThat(next).hasToString("a,b (joining)");
    }

    @Test
    void rejectsRemoteNodeWhileLeaderIsOnLoopback() {
        RaftStatus singleNode =
                singleNodeAt(
                        leaderStatus("a"), new NodeAddress(new NodeName("a"), "127.0.0.1", 7443));

        assertThat(
                        refused(MembershipRules.add(singleNode, address("b", "10.0.0.2", 7443)))
                                .message())
                .isEqualTo(
                        "a is at 127.0.0.1, where b cannot reach it: set its control.raft to a"
                                + " routable address and restart it");
        assertThat(allowed(MembershipRules.add(singleNode, address("b", "127.0.0.1", 7444))).all())
                .hasSize(2);
    }

    @Test
    void singleNodeMayChangeItsAddress() {
        NodeAddress moved = new NodeAddress(new NodeName("a"), "10.0.0.9", 7443);

        assertThat(MembershipRules.updateSingleNodeAddress(leaderStatus("a"), moved))
                .contains(new RaftMembership(List.of(new RaftMember(moved, true, 1))));
        assertThat(
                        MembershipRules.updateSingleNodeAddress(
                                singleNodeAt(leaderStatus("a"), moved), moved))
                .isEmpty();
        assertThat(MembershipRules.updateSingleNodeAddress(leaderStatus("a b"), moved)).isEmpty();
    }

    @Test
    void rejectsChangeWhileAnotherIsUncommitted() {
        RaftStatus busy = withPendingChange(leaderStatus("a b c"));

        assertThat(refused(MembershipRules.add(busy, address("d", "10.0.0.4", 7443))).reason())
                .isEqualTo(Reason.BUSY);
        assertThat(
                        refused(
                                        MembershipRules.remove(
                                                busy, new NodeName("b"), false, ELECTION_TIMEOUT))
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
    void transfersLeadershipOnlyToReadyVoter(
            String cluster, String to, String expectedLeader, String expectedError) {
        MembershipDecision<NodeName> decision =
                MembershipRules.chooseTransferee(
                        leaderStatus(cluster),
                        Optional.ofNullable(to).map(NodeName::new),
                        ELECTION_TIMEOUT);

        if (expectedError == null) {
            assertThat(allowed(decision)).hasToString(expectedLeader);
        } else {
            assertThat(refused(decision).message()).contains(expectedError);
        }
    }

    @Test
    void rejectsStatusOfFollower() {
        RaftStatus leader = leaderStatus("a b");
        RaftStatus follower =
                new RaftStatus(
                        new NodeName("b"),
                        RaftStatus.Role.FOLLOWER,
                        3,
                        leader.leader(),
                        LAST_INDEX,
                        leader.lastLog(),
                        leader.membership(),
                        1,
                        Map.of());

        assertThatThrownBy(() ->
                        MembershipRules.remove(
                                follower, new NodeName("a"), false, ELECTION_TIMEOUT))
                .isInstanceOf(IllegalArgumentException.class);
    }

    static RaftStatus leaderStatus(String cluster) {
        RaftMembership membership = RaftMembership.NONE;
        Map<NodeName, Progress> progress = new HashMap<>();
        for (String spec : cluster.split(" ")) {
            NodeName id = new NodeName(spec.substring(0, 1));
            String state = spec.substring(Math.min(2, spec.length()));
            int number = membership.all().size() + 1;
            membership =
                    membership.with(
                            new RaftMember(
                                    new NodeAddress(id, "10.0.0." + number, 7443),
                                    !state.equals("joining"),
                                    number));
            if (number > 1) {
                progress.put(id, progress(state));
            }
        }
        return new RaftStatus(
                new NodeName("a"),
                RaftStatus.Role.LEADER,
                3,
                Optional.of(new NodeName("a")),
                LAST_INDEX,
                new LogPosition(LAST_INDEX, 3),
                membership,
                1,
                progress);
    }

    private static Progress progress(String state) {
        return switch (state) {
            case "silent" -> new Progress(LAST_INDEX, Duration.ofSeconds(12).toNanos());
            case "new" -> new Progress(0, 0);
            case "joining" -> new Progress(500_000, 0);
            case "" -> new Progress(LAST_INDEX, 0);
            default -> new Progress(LAST_INDEX - Long.parseLong(state), 0);
        };
    }

    private static RaftStatus singleNodeAt(RaftStatus status, NodeAddress peer) {
        return withMembership(
                status,
                new RaftMembership(List.of(new RaftMember(peer, true, 1))),
                status.membershipIndex());
    }

    private static RaftStatus withPendingChange(RaftStatus status) {
        return withMembership(status, status.membership(), LAST_INDEX + 1);
    }

    private static RaftStatus withMembership(
            RaftStatus status, RaftMembership membership, long membershipIndex) {
        return new RaftStatus(
                status.self(),
                status.role(),
                status.term(),
                status.leader(),
                status.commitIndex(),
                status.lastLog(),
                membership,
                membershipIndex,
                status.progress());
    }

    private static NodeAddress address(String name, String host, int port) {
        return new NodeAddress(new NodeName(name), host, port);
    }

    private static <T> T allowed(MembershipDecision<T> decision) {
        return switch (decision) {
            case MembershipDecision.Allowed<T> allowed -> allowed.value();
            case MembershipDecision.Denied<T> denied ->
                    throw new AssertionError(denied.refusal().message());
        };
    }

    private static Refused refused(MembershipDecision<?> decision) {
        assertThat(decision).isInstanceOf(MembershipDecision.Denied.class);
        return ((MembershipDecision.Denied<?>) decision).refusal();
    }
}
