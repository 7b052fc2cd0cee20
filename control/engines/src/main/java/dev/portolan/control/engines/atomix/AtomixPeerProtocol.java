package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.atomix.wire.AtomixRpc;
import dev.portolan.control.engines.atomix.wire.AtomixRpcs;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.model.control.NodeName;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.protocol.ReconfigureResponse;
import io.atomix.protocols.raft.protocol.TransferRequest;
import io.atomix.protocols.raft.protocol.TransferResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Atomix's server-to-server protocol over Portolan's {@link PeerTransport}. Adds the durability
 * that Atomix lacks through {@link AppendEntriesGuard} and {@link RequestVoteGuard}.
 */
final class AtomixPeerProtocol extends ServerOnlyProtocol {
    private final PeerTransport transport;
    private final RequestVoteGuard voteGuard;
    private final Duration electionTimeout;
    private final Duration bulkTimeout;
    private final AtomixRpcs messages;
    private final AppendEntriesGuard appendGuard = new AppendEntriesGuard();

    AtomixPeerProtocol(
            PeerTransport transport,
            AtomixRpcs messages,
            AtomixVoteFile voteFile,
            Duration electionTimeout,
            Duration bulkTimeout) {
        this.transport = transport;
        this.messages = messages;
        this.voteGuard = new RequestVoteGuard(voteFile);
        this.electionTimeout = electionTimeout;
        this.bulkTimeout = bulkTimeout;
    }

    /** Connects the guards to the server. Must be called once, before the transport starts. */
    void initializeGuards(FsyncGuard fsync, AppendEntriesGuard.ServerHooks server) {
        appendGuard.initialize(fsync, server);
    }

    /** Returns true if the guard for AppendEntries is installed. */
    boolean isGuarded() {
        return appendGuard.isInstalled();
    }

    @Override
    public CompletableFuture<AppendResponse> append(MemberId memberId, AppendRequest request) {
        CompletableFuture<AppendResponse> response =
                send(memberId, messages.append(), request, bulkTimeout);
        appendGuard.syncBeforeCommit(request);
        return response;
    }

    @Override
    public void registerAppendHandler(
            Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
        registerHandler(messages.append(), appendGuard.wrap(handler));
    }

    @Override
    public CompletableFuture<VoteResponse> vote(MemberId memberId, VoteRequest request) {
        if (!voteGuard.tryVoteForSelf(request)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "this node has already voted for another candidate in term "
                                    + request.term()));
        }
        return send(memberId, AtomixRpcs.VOTE, request, electionTimeout);
    }

    @Override
    public void registerVoteHandler(
            Function<VoteRequest, CompletableFuture<VoteResponse>> handler) {
        registerHandler(AtomixRpcs.VOTE, voteGuard.wrap(handler));
    }

    @Override
    public CompletableFuture<PollResponse> poll(MemberId memberId, PollRequest request) {
        return send(memberId, AtomixRpcs.POLL, request, electionTimeout);
    }

    @Override
    public void registerPollHandler(
            Function<PollRequest, CompletableFuture<PollResponse>> handler) {
        registerHandler(AtomixRpcs.POLL, handler);
    }

    @Override
    public CompletableFuture<InstallResponse> install(MemberId memberId, InstallRequest request) {
        return send(memberId, messages.install(), request, bulkTimeout);
    }

    @Override
    public void registerInstallHandler(
            Function<InstallRequest, CompletableFuture<InstallResponse>> handler) {
        registerHandler(messages.install(), handler);
    }

    @Override
    public CompletableFuture<ConfigureResponse> configure(
            MemberId memberId, ConfigureRequest request) {
        return send(memberId, AtomixRpcs.CONFIGURE, request, electionTimeout);
    }

    @Override
    public void registerConfigureHandler(
            Function<ConfigureRequest, CompletableFuture<ConfigureResponse>> handler) {
        registerHandler(AtomixRpcs.CONFIGURE, handler);
    }

    @Override
    public CompletableFuture<ReconfigureResponse> reconfigure(
            MemberId memberId, ReconfigureRequest request) {
        return send(memberId, AtomixRpcs.RECONFIGURE, request, bulkTimeout);
    }

    @Override
    public void registerReconfigureHandler(
            Function<ReconfigureRequest, CompletableFuture<ReconfigureResponse>> handler) {
        registerHandler(AtomixRpcs.RECONFIGURE, handler);
    }

    @Override
    public CompletableFuture<JoinResponse> join(MemberId memberId, JoinRequest request) {
        return send(memberId, AtomixRpcs.JOIN, request, bulkTimeout);
    }

    @Override
    public void registerJoinHandler(
            Function<JoinRequest, CompletableFuture<JoinResponse>> handler) {
        registerHandler(AtomixRpcs.JOIN, handler);
    }

    @Override
    public CompletableFuture<LeaveResponse> leave(MemberId memberId, LeaveRequest request) {
        return send(memberId, AtomixRpcs.LEAVE, request, bulkTimeout);
    }

    @Override
    public void registerLeaveHandler(
            Function<LeaveRequest, CompletableFuture<LeaveResponse>> handler) {
        registerHandler(AtomixRpcs.LEAVE, handler);
    }

    @Override
    public CompletableFuture<TransferResponse> transfer(
            MemberId memberId, TransferRequest request) {
        return send(memberId, AtomixRpcs.TRANSFER, request, bulkTimeout);
    }

    @Override
    public void registerTransferHandler(
            Function<TransferRequest, CompletableFuture<TransferResponse>> handler) {
        registerHandler(AtomixRpcs.TRANSFER, handler);
    }

    private <Q, R> CompletableFuture<R> send(
            MemberId peer, AtomixRpc<Q, R> message, Q request, Duration timeout) {
        return AsyncCalls.invoke(() ->
                transport.call(
                        new NodeName(peer.id()),
                        message.kind(),
                        message.request().encode(request),
                        message.reply()::decode,
                        timeout));
    }

    private <Q, R> void registerHandler(
            AtomixRpc<Q, R> message, Function<Q, CompletableFuture<R>> handler) {
        transport.handle(
                message.kind(),
                payload ->
                        handler.apply(message.request().decode(payload))
                                .thenApply(message.reply()::encode));
    }
}
