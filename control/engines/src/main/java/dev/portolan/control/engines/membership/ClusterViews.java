package dev.portolan.control.engines.membership;

import dev.portolan.control.raft.RaftMember;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.model.control.ControlCluster.Node;
import dev.portolan.model.control.ControlCluster.Progress;
import dev.portolan.model.control.ControlCluster.Role;
import dev.portolan.model.control.ControlCluster.View;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Optional;

/** The conversion from a node's Raft status to the view that {@code portolan nodes} shows. */
public final class ClusterViews {
    private ClusterViews() {}

    public static View of(RaftStatus status) {
        return new View(
                status.self(),
                status.membership().all().stream().map(member -> node(status, member)).toList());
    }

    private static Node node(RaftStatus status, RaftMember member) {
        Role role =
                status.leader().filter(member.id()::equals).isPresent()
                        ? Role.LEADER
                        : member.isVoter() ? Role.VOTER : Role.JOINING;
        return new Node(member.address(), role, progress(status, member.id()));
    }

    private static Optional<Progress> progress(RaftStatus status, NodeName id) {
        if (status.role() != RaftStatus.Role.LEADER) {
            return Optional.empty();
        }
        if (id.equals(status.self())) {
            return Optional.of(new Progress(0, Duration.ZERO));
        }
        return Optional.ofNullable(status.progress().get(id))
                .map(follower ->
                        new Progress(
                                status.lastLog().index() - follower.matchIndex(),
                                Duration.ofNanos(follower.sinceContactNanos())));
    }
}
