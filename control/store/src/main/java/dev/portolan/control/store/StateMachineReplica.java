package dev.portolan.control.store;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.control.store.log.StateMachinePeers;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.StateTransition;
import dev.portolan.control.store.state.StoreResult;
import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.control.Term;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The adapter between the command log and the state machine. Applies committed entries to the local
 * state, takes and restores snapshots, and completes this node's pending requests.
 */
public final class StateMachineReplica implements StateMachine {
    private final LocalState localState;
    private final StateSnapshotStore snapshots;
    private final Map<RequestId, CompletableFuture<Completion>> pendingRequests =
            new ConcurrentHashMap<>();

    /**
     * The result of a pending request.
     *
     * @param appliedLocally true if this node applied the request; false if the result came from an
     *     installed snapshot
     */
    record Completion(StoreResult result, boolean appliedLocally) {}

    public StateMachineReplica(LocalState localState, StateSnapshotStore snapshots) {
        this.localState = localState;
        this.snapshots = snapshots;
    }

    /** Returns the latest applied state. */
    public FederationState state() {
        return localState.state();
    }

    /**
     * Returns a future that completes when the request is first applied locally. The caller must
     * call {@link #unregister} afterwards.
     */
    CompletableFuture<Completion> register(RequestId id) {
        return pendingRequests.computeIfAbsent(id, absentId -> new CompletableFuture<>());
    }

    void unregister(RequestId id) {
        pendingRequests.remove(id);
    }

    @Override
    public void apply(LogIndex index, Term term, byte[] command) {
        CommandRequest request = CommandCodec.decode(command);
        StateTransition transition = localState.advance(state -> state.apply(term, request));
        CompletableFuture<Completion> waiter = pendingRequests.get(request.id());
        if (waiter != null) {
            waiter.complete(new Completion(transition.result(), true));
        }
    }

    @Override
    public byte[] snapshot(LogIndex index) {
        return snapshots.take(index, localState.state());
    }

    @Override
    public void awaitSnapshot() {
        snapshots.awaitDurable();
    }

    @Override
    public LogIndex restore(LogIndex index, byte[] snapshot) {
        StateSnapshotStore.LoadedSnapshot loadedSnapshot = snapshots.restore(index, snapshot);
        install(loadedSnapshot.state());
        return loadedSnapshot.index();
    }

    /** Replaces the state as {@link #restore} does, for an engine that stores snapshots itself. */
    public void install(FederationState state) {
        localState.replace(state);
        pendingRequests.forEach((id, waiter) ->
                state.resultOf(id)
                        .ifPresent(result -> waiter.complete(new Completion(result, false))));
    }

    @Override
    public void setPeers(StateMachinePeers peers) {
        snapshots.setPeers(peers);
    }

    @Override
    public byte[] handleQuery(byte[] request) {
        return snapshots.handlePeerRequest(request);
    }

    @Override
    public void stopWriting() {
        snapshots.close();
    }
}
