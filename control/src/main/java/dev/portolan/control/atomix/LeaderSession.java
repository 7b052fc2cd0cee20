package dev.portolan.control.atomix;

import dev.portolan.control.log.LostException;
import dev.portolan.control.log.NotLeaderException;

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
 * The Atomix session through which the leader appends commands and serves read indexes during one term.
 * 
 * <p>The session is the log's only client and numbers its own commands, so it needs no keep-alive threads or retries, and never expires. Once its opening entry is applied, all entries of earlier terms are applied too. Confined to the Raft thread.
 */
final class LeaderSession {
    static final OperationId WRITE = OperationId.command("w");

    private static final Logger LOG = LoggerFactory.getLogger(LeaderSession.class);

    /**
 * The session never times out; the next leader closes it.
 */
    private static final long FOR_EVER = Long.MAX_VALUE / 4;

    /**
 * The number of commands after which Atomix's response cache is cleared. The cache serves retries, which this session never sends.
 */
    private static final int TRIM_EVERY = 512;

    private final RaftContext raft;
    private final FsyncGuard fsync;
    private final RaftRole role;
    private final long term;
    private final long session;
    private final LongSupplier applied;
    private final Confirmation confirmation;
    private long sequence;

    private LeaderSession(
            RaftContext raft,
            FsyncGuard fsync,
            LongSupplier applied,
            RaftRole role,
            long term,
            long session) {
        this.raft = raft;
        this.applied = applied;
        this.confirmation = new Confirmation(raft, term);
        this.fsync = fsync;
        this.role = role;
        this.term = term;
        this.session = session;
    }

    /**
 * Opens the session for a term that this node has just won. Completes on the Raft thread once the opening entry is applied.
 * @param applied supplies the index of the last locally applied command
 */
    static CompletableFuture<LeaderSession> begin(
            RaftContext raft, FsyncGuard fsync, LongSupplier applied, LogType type) {
        long term = raft.getTerm();
        RaftRole role = raft.getRaftRole();
        OpenSessionRequest request =
                OpenSessionRequest.builder()
                        .withMemberId(MemberId.from("term-" + term))
                        .withServiceName(type.name())
                        .withServiceType(type)
                        .withServiceConfig(LogType.configuration())
                        .withReadConsistency(ReadConsistency.LINEARIZABLE)
                        .withMinTimeout(FOR_EVER)
                        .withMaxTimeout(FOR_EVER)
                        .build();
        var opened = role.onOpenSession(request);
        fsync.appended();
        return opened.thenApplyAsync(
                response -> {
                    if (response.status() != RaftResponse.Status.OK
                            || raft.getTerm() != term
                            || !raft.isLeader()) {
                        throw new IllegalStateException("lost leadership of term " + term + " before its session opened");
                    }
                    return new LeaderSession(raft, fsync, applied, role, term, response.session());
                },
                raft.getThreadContext());
    }

    long term() {
        return term;
    }

    /**
 * Returns true if the session's opening entry is on this node's disk, as every applied entry must be.
 */
    boolean isForced() {
        return fsync.covers(term, session);
    }

    /**
 * Appends a command. The future yields its index once it is durable on a majority and applied locally.
 */
    CompletableFuture<Long> append(byte[] command) {
        CompletableFuture<Long> index = CompletableFuture.completedFuture(0L);
        for (byte[] entry : Pieces.of(term, command)) {
            index = index.thenCombine(appendEntry(entry), Math::max);
        }
        return index;
    }

    private CompletableFuture<Long> appendEntry(byte[] entry) {
        CompletableFuture<CommandResponse> response =
                inOrder(
                        CommandRequest.builder()
                                .withSession(session)
                                .withSequence(++sequence)
                                .withOperation(new PrimitiveOperation(WRITE, entry))
                                .build());
        fsync.appended();
        if (sequence % TRIM_EVERY == 0) {
            trim();
        }
        return response.thenApply(answer -> {
            if (answer.status() == RaftResponse.Status.OK) {
                return answer.index();
            }
            throw isHarmless(answer.error())
                    ? new NotLeaderException()
                    : new LostException(String.valueOf(answer.error()));
        });
    }

    /**
 * Resubmits a command until Atomix accepts it. Atomix updates the expected sequence number from two threads without a lock, so the number can go backwards. A command that then looks early would be parked forever, along with all later ones.
 */
    private CompletableFuture<CommandResponse> inOrder(CommandRequest request) {
        RaftSession own = raft.getSessions().getSession(session);
        if (own == null) {
            return role.onCommand(request);
        }
        CompletableFuture<CommandResponse> response;
        do {
            own.setRequestSequence(request.sequenceNumber() - 1);
            response = role.onCommand(request);
        } while (own.getCommand(request.sequenceNumber()) != null);
        return response;
    }

    /**
 * Returns the current applied index once a majority confirms that this node still leads. The index covers every acknowledged command.
 */
    CompletableFuture<Long> readIndex() {
        long index = applied.getAsLong();
        return confirmation.ask().thenApply(confirmed -> index);
    }

    boolean isCommitting() {
        return raft.getCommitIndex() < raft.getLogWriter().getLastIndex();
    }

    /** Closes the sessions of earlier leaders. */
    void closeOthers() {
        for (RaftSession other : raft.getSessions().getSessions()) {
            if (other.sessionId().id() < session) {
                var _ =
                        role.onCloseSession(
                                        CloseSessionRequest.builder()
                                                .withSession(other.sessionId().id())
                                                .build())
                                .whenComplete((response, error) ->
                                        LOG.debug("session={} closed", other.sessionId()));
            }
        }
        fsync.appended();
    }

    private void trim() {
        RaftSession own = raft.getSessions().getSession(session);
        if (own != null) {
            var _ =
                    role.onKeepAlive(
                                    KeepAliveRequest.builder()
                                            .withSessionIds(new long[] {session})
                                            .withCommandSequences(
                                                    new long[] {own.getCommandSequence()})
                                            .withEventIndexes(new long[] {own.getEventIndex()})
                                            .build())
                            .whenComplete(
                                    (response, error) -> LOG.debug("session={} trimmed", session));
            fsync.appended();
        }
    }

    private static boolean isHarmless(RaftError error) {
        return error != null
                && (error.type() == RaftError.Type.UNKNOWN_SESSION
                        || error.type() == RaftError.Type.ILLEGAL_MEMBER_STATE);
    }
}
