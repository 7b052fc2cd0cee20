package dev.portolan.control.atomix;

import dev.portolan.control.log.Leader;
import dev.portolan.control.log.LeaderState;
import dev.portolan.control.log.NotLeaderException;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;

import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tracks this node's Raft role. Opens a {@link LeaderSession} when the node becomes leader and drops it when the node steps down. Other threads reach the session only through {@link #run}.
 */
final class LeaderWatch {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatch.class);

    private final NodeName self;
    private final Duration patience;
    private final RaftNode node;
    private final RaftContext raft;
    private final LeaderState leadership;
    // Confined to the Raft thread.
    private long begunTerm;
    // Written on the Raft thread.
    private volatile @Nullable LeaderSession session;

    /**
 * @param patience the interval at which the backoff for unresponsive followers is reset
 * @param leadership updated on every leadership change
 */
    LeaderWatch(NodeName self, Duration patience, RaftNode node, LeaderState leadership) {
        this.self = self;
        this.patience = patience;
        this.node = node;
        this.raft = node.raft();
        this.leadership = leadership;
    }

    boolean isLeading() {
        return session != null;
    }

    /**
 * Handles a role change on the Raft thread. Atomix reports an uncontested election twice; the duplicate is ignored.
 */
    void onRole(RaftServer.Role role) {
        if (role == RaftServer.Role.LEADER && raft.getTerm() == begunTerm) {
            return;
        }
        LOG.info("node={} role={} term={}", self, role, raft.getTerm());
        session = null;
        leadership.set(Optional.empty());
        if (role == RaftServer.Role.LEADER) {
            begunTerm = raft.getTerm();
            var _ =
                    node.beginLeadership()
                            .whenComplete((begun, error) -> {
                                if (error == null) {
                                    lead(begun);
                                } else {
                                    LOG.warn("node={} leading=false", self, error);
                                }
                            });
        }
    }

    /**
 * Drops the session at shutdown. Called on the Raft thread.
 */
    void stop() {
        session = null;
    }

    /**
 * Runs an action with the leader session on the Raft thread.
 * @return the action's result or failure; fails with {@link NotLeaderException} if this node does not lead
 */
    CompletableFuture<Long> run(Function<LeaderSession, CompletableFuture<Long>> action) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        raft.getThreadContext()
                .execute(() -> {
                    LeaderSession current = session;
                    if (current == null) {
                        result.completeExceptionally(new NotLeaderException());
                        return;
                    }
                    var _ =
                            Attempt.of(() -> action.apply(current))
                                    .whenComplete((index, error) -> {
                                        if (error == null) {
                                            result.complete(index);
                                        } else {
                                            result.completeExceptionally(Leader.cause(error));
                                        }
                                    });
                });
        return result;
    }

    private void lead(LeaderSession begun) {
        if (!node.isGuarded(begun)) {
            return;
        }
        begun.closeOthers();
        session = begun;
        forgiveFailures(begun);
        leadership.set(Optional.of(new Term(begun.term())));
    }

    /**
 * Resets the followers' failure counts periodically on the Raft thread while this term lasts. Atomix backs off for up to a minute, which would leave a restarted follower behind.
 */
    private void forgiveFailures(LeaderSession current) {
        if (session == null || node.isClosed() || current.term() != raft.getTerm()) {
            return;
        }
        raft.getCluster().getRemoteMemberStates().forEach(RaftMemberContext::resetFailureCount);
        raft.getThreadContext().schedule(patience, () -> forgiveFailures(current));
    }
}
