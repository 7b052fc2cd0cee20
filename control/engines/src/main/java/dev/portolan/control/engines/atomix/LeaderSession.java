package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.leader.LeadershipLostException;
import dev.portolan.control.engines.leader.NotLeaderException;

import io.atomix.cluster.MemberId;
import io.atomix.primitive.operation.OperationId;
import io.atomix.primitive.operation.PrimitiveOperation;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.CloseSessionRequest;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.roles.RaftRole;
import io.atomix.protocols.raft.session.RaftSession;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * The Atomix session through which the leader appends commands and serves read indexes during one
 * term.
 *
 * <p>The session is the log's only client and numbers its own commands, so it needs no keep-alive
 * threads or retries, and never expires. Once its opening entry is applied, all entries of earlier
 * terms are applied too. Confined to the Raft thread.
 */
final class LeaderSession {
    static final OperationId WRITE = OperationId.command("w");

    private static final Logger LOG = LoggerFactory.getLogger(LeaderSession.class);

    /** The session never times out; the next leader closes it. */
    private static final long NO_TIMEOUT = Long.MAX_VALUE / 4;

    /**
     * The number of commands after which Atomix's response cache is cleared. The cache serves
     * retries, which this session never sends.
     */
    private static final int TRIM_INTERVAL_COMMANDS = 512;

    private final RaftContext raft;
    private final FsyncGuard fsync;
    private final RaftRole role;
    private final long term;
    private final long sessionId;
    private final LongSupplier appliedIndex;
    private final LeadershipCheck leadershipCheck;
    private long sequence;

    private LeaderSession(
            RaftContext raft,
            FsyncGuard fsync,
            LongSupplier appliedIndex,
            RaftRole role,
            long term,
            long sessionId) {
        this.raft = raft;
        this.appliedIndex = appliedIndex;
        this.leadershipCheck = new LeadershipCheck(raft, term);
        this.fsync = fsync;
        this.role = role;
        this.term = term;
        this.sessionId = sessionId;
    }

    /**
     * Opens the session for a term that this node has just won. Completes on the Raft thread once
     * the opening entry is applied.
     *
     * @param appliedIndex supplies the index of the last locally applied command
     */
    static CompletableFuture<LeaderSession> open(
            RaftContext raft,
            FsyncGuard fsync,
            LongSupplier appliedIndex,
            AtomixServiceType type,
            String name) {
        long term = raft.getTerm();
        RaftRole role = raft.getRaftRole();
        OpenSessionRequest request =
                OpenSessionRequest.builder()
                        .withMemberId(MemberId.from(name))
                        .withServiceName(type.name())
                        .withServiceType(type)
                        .withServiceConfig(AtomixServiceType.configuration())
                        .withReadConsistency(ReadConsistency.LINEARIZABLE)
                        .withMinTimeout(NO_TIMEOUT)
                        .withMaxTimeout(NO_TIMEOUT)
                        .build();
        var opened = role.onOpenSession(request);
        fsync.onAppended();
        return opened.thenApplyAsync(
                response -> {
                    if (response.status() != RaftResponse.Status.OK
                            || raft.getTerm() != term
                            || !raft.isLeader()) {
                        throw new IllegalStateException(
                                "lost leadership of term " + term + " before its session opened");
                    }
                    return new LeaderSession(
                            raft, fsync, appliedIndex, role, term, response.session());
                },
                raft.getThreadContext());
    }

    long term() {
        return term;
    }

    /**
     * Returns true if the session's opening entry is on this node's disk, as every applied entry
     * must be. Atomix uses that entry's index as the session ID.
     */
    boolean isDurable() {
        return fsync.isDurable(term, sessionId);
    }

    /**
     * Appends a command. The future yields its index once it is durable on a majority and applied
     * locally.
     */
    CompletableFuture<Long> append(byte[] command) {
        CompletableFuture<Long> index = CompletableFuture.completedFuture(0L);
        for (byte[] entry : CommandFragments.split(term, command)) {
            index = index.thenCombine(appendEntry(entry), Math::max);
        }
        return index;
    }

    private CompletableFuture<Long> appendEntry(byte[] entry) {
        CompletableFuture<CommandResponse> response =
                submitInOrder(
                        CommandRequest.builder()
                                .withSession(sessionId)
                                .withSequence(++sequence)
                                .withOperation(new PrimitiveOperation(WRITE, entry))
                                .build());
        fsync.onAppended();
        if (sequence % TRIM_INTERVAL_COMMANDS == 0) {
            trimCachedResponses();
        }
        return response.thenApply(reply -> {
            if (reply.status() == RaftResponse.Status.OK) {
                return reply.index();
            }
            throw isSafeToRetry(reply.error())
                    ? new NotLeaderException()
                    : new LeadershipLostException(String.valueOf(reply.error()));
        });
    }

    /**
     * Resubmits a command until Atomix accepts it. Atomix updates the expected sequence number from
     * two threads without a lock, so the number can go backwards. A command that then looks early
     * would be parked forever, along with all later ones.
     */
    private CompletableFuture<CommandResponse> submitInOrder(CommandRequest request) {
        RaftSession raftSession = raft.getSessions().getSession(sessionId);
        if (raftSession == null) {
            return role.onCommand(request);
        }
        CompletableFuture<CommandResponse> response;
        do {
            raftSession.setRequestSequence(request.sequenceNumber() - 1);
            response = role.onCommand(request);
        } while (raftSession.getCommand(request.sequenceNumber()) != null);
        return response;
    }

    /**
     * Returns the current applied index once a majority confirms that this node still leads. The
     * index covers every acknowledged command.
     */
    CompletableFuture<Long> readIndex() {
        long index = appliedIndex.getAsLong();
        return leadershipCheck.confirm().thenApply(confirmed -> index);
    }

    boolean hasUncommittedEntries() {
        return raft.getCommitIndex() < raft.getLogWriter().getLastIndex();
    }

    /** Closes the sessions of earlier leaders. */
    void closeOlderSessions() {
        for (RaftSession other : raft.getSessions().getSessions()) {
            if (other.sessionId().id() < sessionId) {
                var _ =
                        role.onCloseSession(
                                        CloseSessionRequest.builder()
                                                .withSession(other.sessionId().id())
                                                .build())
                                .whenComplete((response, error) ->
                                        LOG.debug("session={} closed", other.sessionId()));
            }
        }
        fsync.onAppended();
    }

    private void trimCachedResponses() {
        RaftSession raftSession = raft.getSessions().getSession(sessionId);
        if (raftSession != null) {
            var _ =
                    role.onKeepAlive(
                                    KeepAliveRequest.builder()
                                            .withSessionIds(new long[] {sessionId})
                                            .withCommandSequences(
                                                    new long[] {raftSession.getCommandSequence()})
                                            .withEventIndexes(
                                                    new long[] {raftSession.getEventIndex()})
                                            .build())
                            .whenComplete((response, error) ->
                                    LOG.debug("session={} trimmed", sessionId));
            fsync.onAppended();
        }
    }

    private static boolean isSafeToRetry(RaftError error) {
        return error != null
                && (error.type() == RaftError.Type.UNKNOWN_SESSION
                        || error.type() == RaftError.Type.ILLEGAL_MEMBER_STATE);
    }
}
