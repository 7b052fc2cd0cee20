package dev.portolan.control.engines.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.RaftStatus;
import dev.portolan.model.control.ControlCluster.Node;
import dev.portolan.model.control.ControlCluster.Progress;
import dev.portolan.model.control.ControlCluster.Role;
import dev.portolan.model.control.ControlCluster.View;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the node list that {@code portolan nodes} shows. Only the leader knows each node's lag and
 * last contact. In {@code a b:20 c:silent d:joining}, a leads, b is 20 entries behind, c has not
 * responded for 12 s, and d is a learner that is 500,000 entries behind.
 */
class ClusterViewsTest {
    @Test
    void leaderReportsProgressOfEveryNode() {
        View view = ClusterViews.of(MembershipRulesTest.leaderStatus("a b:20 c:silent d:joining"));

        assertThat(view.isFromLeader()).isTrue();
        assertThat(view.nodes())
                .extracting(Node::role)
                .containsExactly(Role.LEADER, Role.VOTER, Role.VOTER, Role.JOINING);
        assertThat(view.nodes())
                .extracting(Node::progress)
                .containsExactly(
                        Optional.of(new Progress(0, Duration.ZERO)),
                        Optional.of(new Progress(20, Duration.ZERO)),
                        Optional.of(new Progress(0, Duration.ofSeconds(12))),
                        Optional.of(new Progress(500_000, Duration.ZERO)));
    }

    @Test
    void followerReportsRolesWithoutProgress() {
        RaftStatus leader = MembershipRulesTest.leaderStatus("a b");
        View view =
                ClusterViews.of(
                        new RaftStatus(
                                new NodeName("b"),
                                RaftStatus.Role.FOLLOWER,
                                leader.term(),
                                leader.leader(),
                                leader.commitIndex(),
                                leader.lastLog(),
                                leader.membership(),
                                leader.membershipIndex(),
                                Map.of()));

        assertThat(view.isFromLeader()).isFalse();
        assertThat(view.nodes()).extracting(Node::role).containsExactly(Role.LEADER, Role.VOTER);
        assertThat(view.nodes()).extracting(Node::progress).containsOnly(Optional.empty());
    }
}
