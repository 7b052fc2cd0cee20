package dev.portolan.control.atomix;

import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Intercepts Atomix's AppendEntries traffic. Syncs entries to disk before the leader commits them or a follower acknowledges them, and discards read-ahead buffers after a possible log truncation.
 */
final class GuardedAppends {
    private final CompletableFuture<FsyncGuard> fsync = new CompletableFuture<>();
    private final CompletableFuture<Server> server = new CompletableFuture<>();
    private volatile boolean guarded;

    /**
 * The guard's access to the Atomix server.
 * @param lastIndex supplies the last log index
 * @param beforeCut called on the Raft thread before the entries after an index may be truncated
 * @param dropReadAhead run on the Raft thread; see {@link ReadAhead}
 */
    record Server(
            Executor raftThread,
            LongSupplier lastIndex,
            LongConsumer beforeCut,
            Runnable dropReadAhead) {}

    /**
 * Connects the guard to the server. Must be called once, before any message arrives.
 */
    void guardWith(FsyncGuard guard, Server behind) {
        fsync.complete(guard);
        server.complete(behind);
    }

    /**
 * Returns true if the guard is initialized and wraps the server's AppendEntries handler.
 */
    boolean isGuarded() {
        return guarded && fsync.isDone();
    }

    /**
 * Syncs the leader's journal after the entries are sent, so that leader and followers write in parallel. Runs on the Raft thread, which counts the responses only afterwards.
 */
    void beforeCount(AppendRequest request) {
        if (!request.entries().isEmpty()) {
            fsync.join()
                    .beforeCount(request.term(), request.prevLogIndex() + request.entries().size());
        }
    }

    /**
 * Returns the server's AppendEntries handler wrapped in this guard.
 */
    Function<AppendRequest, CompletableFuture<AppendResponse>> around(
            Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
        guarded = true;
        return request -> followed(request, handler);
    }

    /**
 * Passes a request to the server on the Raft thread. Atomix queues the handling, which in turn queues the apply, so the task that discards read-ahead runs between the two.
 */
    private CompletableFuture<AppendResponse> followed(
            AppendRequest request,
            Function<AppendRequest, CompletableFuture<AppendResponse>> handler) {
        CompletableFuture<AppendResponse> reply = new CompletableFuture<>();
        Server behind = server.join();
        behind.raftThread()
                .execute(() -> {
                    boolean mayCut =
                            !request.entries().isEmpty()
                                    && behind.lastIndex().getAsLong() > request.prevLogIndex();
                    if (mayCut) {
                        behind.beforeCut().accept(request.prevLogIndex());
                    }
                    var _ =
                            Attempt.of(() -> handler.apply(request))
                                    .thenApply(response -> confirmed(request, response))
                                    .whenComplete((response, error) -> {
                                        if (error == null) {
                                            reply.complete(response);
                                        } else {
                                            reply.completeExceptionally(error);
                                        }
                                    });
                    if (mayCut) {
                        behind.raftThread().execute(behind.dropReadAhead());
                    }
                });
        return reply;
    }

    private AppendResponse confirmed(AppendRequest request, AppendResponse response) {
        if (response.succeeded() && !request.entries().isEmpty()) {
            fsync.join().beforeConfirm(request.term());
        }
        return response;
    }
}
