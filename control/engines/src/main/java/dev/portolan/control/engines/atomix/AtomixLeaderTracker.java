package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.leader.LeaderEndpoint;
import dev.portolan.control.engines.leader.NotLeaderException;
import dev.portolan.control.store.log.LeadershipNotifier;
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
 * Tracks this node's Raft role. Atomix accepts commands only within a client session, so this class
 * opens a {@link LeaderSession} when the node becomes leader and drops it when the node steps down.
 * Other threads reach the session only through {@link #withSession}.
 */
final class AtomixLeaderTracker {
    private static final Logger LOG = LoggerFactory.getLogger(AtomixLeaderTracker.class);

    private final NodeName self;
    private final Duration backoffResetInterval;
    private final AtomixServer node;
    private final RaftContext raft;
    private final LeadershipNotifier leadership;
    // Confined to the Raft thread.
    private long lastLeaderTerm;
    // Written on the Raft thread.
    private volatile @Nullable LeaderSession session;

    /**
     * @param backoffResetInterval the interval at which the backoff for unresponsive followers is
     *     reset
     * @param leadership updated on every leadership change
     */
    AtomixLeaderTracker(
            NodeName self,
            Duration backoffResetInterval,
            AtomixServer node,
            LeadershipNotifier leadership) {
        this.self = self;
        this.backoffResetInterval = backoffResetInterval;
        this.node = node;
        this.raft = node.raft();
        this.leadership = leadership;
    }

    boolean isLeading() {
        return session != null;
    }

    /**
     * Handles a role change on the Raft thread. Atomix reports an uncontested election twice; the
     * duplicate is ignored.
     */
    void onRoleChange(RaftServer.Role role) {
        if (role == RaftServer.Role.LEADER && raft.getTerm() == lastLeaderTerm) {
            return;
        }
        LOG.info("node={} role={} term={}", self, role, raft.getTerm());
        session = null;
        leadership.set(Optional.empty());
        if (role == RaftServer.Role.LEADER) {
            lastLeaderTerm = raft.getTerm();
            var _ =
                    node.openLeaderSession()
                            .whenComplete((newSession, error) -> {
                                if (error == null) {
                                    startLeading(newSession);
                                } else {
                                    LOG.warn("node={} leading=false", self, error);
                                }
                            });
        }
    }

    /** Drops the session at shutdown. Called on the Raft thread. */
    void stop() {
        session = null;
    }

    /**
     * Runs an action with the leader session on the Raft thread.
     *
     * @return the action's result or failure; fails with {@link NotLeaderException} if this node
     *     does not lead
     */
    CompletableFuture<Long> withSession(Function<LeaderSession, CompletableFuture<Long>> action) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        raft.getThreadContext()
                .execute(() -> {
                    LeaderSession current = session;
                    if (current == null) {
                        result.completeExceptionally(new NotLeaderException());
                        return;
                    }
                    var _ =
                            AsyncCalls.invoke(() -> action.apply(current))
                                    .whenComplete((index, error) -> {
                                        if (error == null) {
                                            result.complete(index);
                                        } else {
                                            result.completeExceptionally(
                                                    LeaderEndpoint.unwrap(error));
                                        }
                                    });
                });
        return result;
    }

    private void startLeading(LeaderSession newSession) {
        if (!node.verifyDurability(newSession)) {
            return;
        }
        newSession.closeOlderSessions();
        session = newSession;
        resetFollowerBackoff(newSession);
        leadership.set(Optional.of(new Term(newSession.term())));
    }

    /**
     * Resets the followers' failure counts periodically on the Raft thread while this term lasts.
     * Atomix backs off for up to a minute, which would leave a restarted follower behind.
     */
    private void resetFollowerBackoff(LeaderSession current) {
        if (session == null || node.isClosed() || current.term() != raft.getTerm()) {
            return;
        }
        raft.getCluster().getRemoteMemberStates().forEach(RaftMemberContext::resetFailureCount);
        raft.getThreadContext().schedule(backoffResetInterval, () -> resetFollowerBackoff(current));
    }
}
