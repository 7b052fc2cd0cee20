package dev.portolan.control.engines.atomix;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Intercepts Atomix's AppendEntries traffic. Syncs entries to disk before the leader commits them
 * or a follower acknowledges them, and discards read-ahead buffers after a possible log truncation.
 */
final class AppendEntriesGuard {
    private final CompletableFuture<FsyncGuard> fsync = new CompletableFuture<>();
    private final CompletableFuture<ServerHooks> server = new CompletableFuture<>();
    private volatile boolean handlerWrapped;

    /**
     * The guard's access to the Atomix server.
     *
     * @param lastIndex supplies the last log index
     * @param beforeTruncate called on the Raft thread before the entries after an index may be
     *     truncated
     * @param dropReadAhead run on the Raft thread; see {@link ReadAheadGuard}
     */
    record ServerHooks(
            Executor raftThread,
            LongSupplier lastIndex,
            LongConsumer beforeTruncate,
            Runnable dropReadAhead) {}

    /** Connects the guard to the server. Must be called once, before any message arrives. */
    void initialize(FsyncGuard guard, ServerHooks hooks) {
        fsync.complete(guard);
        server.complete(hooks);
    }

    /** Returns true if the guard is initialized and wraps the server's AppendEntries handler. */
    boolean isInstalled() {
        return handlerWrapped && fsync.isDone();
    }

    /**
     * Syncs the leader's journal after the entries are sent, so that leader and followers write in
     * parallel. Runs on the Raft thread, which counts the responses only afterwards.
     */
    void syncBeforeCommit(AppendRequest request) {
        if (!request.entries().isEmpty()) {
            fsync.join()
                    .syncBeforeCommit(
                            request.term(), request.prevLogIndex() + request.entries().size());
        }
    }

    /** Returns the server's AppendEntries handler wrapped in this guard. */
    Function<AppendRequest, CompletableFuture<AppendResponse>> wrap(
            Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
        handlerWrapped = true;
        return request -> handleAppend(request, handler);
    }

    /**
     * Passes a request to the server on the Raft thread. Atomix queues the handling, which in turn
     * queues the apply, so the task that discards read-ahead runs between the two.
     */
    private CompletableFuture<AppendResponse> handleAppend(
            AppendRequest request,
            Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
        CompletableFuture<AppendResponse> reply = new CompletableFuture<>();
        ServerHooks hooks = server.join();
        hooks.raftThread()
                .execute(() -> {
                    boolean mayTruncate =
                            !request.entries().isEmpty()
                                    && hooks.lastIndex().getAsLong() > request.prevLogIndex();
                    if (mayTruncate) {
                        hooks.beforeTruncate().accept(request.prevLogIndex());
                    }
                    var _ =
                            AsyncCalls.invoke(() -> handler.apply(request))
                                    .thenApply(response -> syncBeforeAck(request, response))
                                    .whenComplete((response, error) -> {
                                        if (error == null) {
                                            reply.complete(response);
                                        } else {
                                            reply.completeExceptionally(error);
                                        }
                                    });
                    if (mayTruncate) {
                        hooks.raftThread().execute(hooks.dropReadAhead());
                    }
                });
        return reply;
    }

    private AppendResponse syncBeforeAck(AppendRequest request, AppendResponse response) {
        if (response.succeeded() && !request.entries().isEmpty()) {
            fsync.join().syncBeforeAck(request.term());
        }
        return response;
    }
}
