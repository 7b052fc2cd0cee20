package dev.portolan.control.membership;

import dev.portolan.control.raft.Member;
import dev.portolan.control.raft.Status;
import dev.portolan.model.control.ControlCluster.Node;
import dev.portolan.model.control.ControlCluster.Progress;
import dev.portolan.model.control.ControlCluster.Role;
import dev.portolan.model.control.ControlCluster.View;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Optional;

/**
 * The conversion from a node's Raft status to the view that {@code portolan nodes} shows.
 */
public final class ClusterViews {
    private ClusterViews() {}

    public static View of(Status status) {
        return new View(
                status.self(),
                status.members().all().stream().map(member -> node(status, member)).toList());
    }

    private static Node node(Status status, Member member) {
        Role role =
                status.leader().filter(member.id()::equals).isPresent()
                        ? Role.LEADER
                        : member.votes() ? Role.VOTER : Role.JOINING;
        return new Node(member.peer(), role, progress(status, member.id()));
    }

    private static Optional<Progress> progress(Status status, NodeName id) {
        if (status.role() != Status.Role.LEADER) {
            return Optional.empty();
        }
        if (id.equals(status.self())) {
            return Optional.of(new Progress(0, Duration.ZERO));
        }
        return Optional.ofNullable(status.progress().get(id))
                .map(known ->
                        new Progress(
                                status.last().index() - known.match(),
                                Duration.ofNanos(known.silentNanos())));
    }
}
