package dev.portolan.control.engines.leader;

import dev.portolan.control.raft.peer.MessageKind;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.control.store.log.StateMachinePeers;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The implementation of {@link StateMachinePeers} on the peer transport. */
public final class RemoteStateMachines implements StateMachinePeers {
    private static final MessageKind QUERY =
            new MessageKind(66, "state query", 1024, 2 * 1024 * 1024);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PeerTransport transport;
    private final NodeName self;

    public RemoteStateMachines(PeerTransport transport, NodeName self) {
        this.transport = transport;
        this.self = self;
    }

    /**
     * Registers the handler for peers' queries. Each query runs on a virtual thread, because it may
     * read from disk.
     */
    public static void serve(PeerTransport transport, StateMachine stateMachine) {
        Executor threads = task -> Thread.ofVirtual().name("state-query").start(task);
        transport.handle(
                QUERY,
                request ->
                        CompletableFuture.supplyAsync(
                                () -> stateMachine.handleQuery(request), threads));
    }

    @Override
    public List<NodeName> nodes() {
        return transport.nodes().stream().filter(node -> !node.equals(self)).sorted().toList();
    }

    @Override
    public byte[] query(NodeName node, byte[] request) {
        try {
            return transport
                    .call(node, QUERY, request, response -> response, TIMEOUT)
                    .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new StoreException(
                    Reason.UNAVAILABLE, "node " + node + " did not respond: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(
                    Reason.UNAVAILABLE, "interrupted while querying node " + node, e);
        }
    }
}
