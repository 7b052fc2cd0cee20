package dev.portolan.api.grpc;

import com.google.protobuf.MessageLite;

import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.StoreException;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.server.GrpcServerRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs blocking gRPC handlers off the event loop under flow control, and writes each response on
 * its call's Vert.x context.
 */
final class GrpcCallExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcCallExecutor.class);

    private final Vertx vertx;
    private final GrpcAuthHandler authHandler;
    private final Executor executor;
    private final FlowControl flow;

    GrpcCallExecutor(
            Vertx vertx, GrpcAuthHandler authHandler, FlowControl flow, Executor executor) {
        this.flow = flow;
        this.vertx = vertx;
        this.authHandler = authHandler;
        this.executor = executor;
    }

    /**
     * The blocking handler of a unary call, with request type {@code Q} and response type {@code
     * A}.
     */
    interface UnaryHandler<Q, A> {
        A handle(Q request, UserIdentity identity);
    }

    /** Returns the identity that the call acts as. */
    UserIdentity caller(GrpcServerRequest<?, ?> call) {
        return authHandler.caller(call);
    }

    /**
     * Serves a unary call. Like {@link #run} and {@link #watch}, this must be called on the call's
     * Vert.x context.
     */
    <Q extends MessageLite, A extends MessageLite> void unary(
            GrpcServerRequest<Q, A> call, UnaryHandler<Q, A> handler) {
        Context context = vertx.getOrCreateContext();
        // Resolve the audit identity first: a token that expires between these two lines then fails
        // the call instead of producing events without a user.
        GrpcWriteAudit audit = authHandler.writeAudit(call);
        UserIdentity identity = caller(call);
        call.handler(request ->
                start(
                        context,
                        call,
                        identity,
                        permit -> {
                            // A queued call keeps its message even if the client cancels it.
                            permit.reserveInput(request.getSerializedSize());
                            A response =
                                    permit.execute(() ->
                                            audit.runInScope(
                                                    () -> handler.handle(request, identity)));
                            int bytes = response.getSerializedSize();
                            permit.reserveOutput(bytes);
                            context.runOnContext(_ ->
                                    tryWrite(() -> call.response().end(response))
                                            .onComplete(_ -> permit.releaseOutput(bytes)));
                        }));
    }

    /** Runs work that may block; an exception ends the call. */
    void run(Context context, GrpcServerRequest<?, ?> call, UserIdentity identity, Runnable work) {
        start(
                context,
                call,
                identity,
                permit ->
                        permit.execute(() -> {
                            work.run();
                            return true;
                        }));
    }

    /** Starts a watch, which counts against the caller's watches until the call ends. */
    <A extends MessageLite> void watch(
            Context context,
            GrpcServerRequest<?, A> call,
            UserIdentity identity,
            Consumer<GrpcWatchStream<A>> subscribe) {
        openPermit(call, identity)
                .ifPresent(permit -> {
                    GrpcWatchStream<A> responses = new GrpcWatchStream<>(context, call, permit);
                    executor.execute(() ->
                            runTask(
                                    permit,
                                    _ -> {
                                        permit.startWatch();
                                        permit.execute(() -> {
                                            subscribe.accept(responses);
                                            return true;
                                        });
                                    },
                                    responses::end));
                });
    }

    /** Blocking work under a permit. */
    private interface Task {
        void run(RequestPermit permit) throws InterruptedException;
    }

    private void start(
            Context context, GrpcServerRequest<?, ?> call, UserIdentity identity, Task task) {
        openPermit(call, identity)
                .ifPresent(permit ->
                        executor.execute(() -> {
                            try (permit) {
                                runTask(permit, task, failure -> fail(context, call, failure));
                            }
                        }));
    }

    /**
     * Opens a separate permit for the handler, which keeps running after the client cancels the
     * call.
     */
    private Optional<RequestPermit> openPermit(
            GrpcServerRequest<?, ?> call, UserIdentity identity) {
        Optional<RequestPermit> permit =
                flow.open(identity, call.connection().remoteAddress().host());
        if (permit.isEmpty()) {
            GrpcStatusMapper.endWithError(
                    call.response(),
                    new RpcException(
                            RpcException.Reason.OVERLOADED,
                            "too many calls are open; try again later"));
        }
        return permit;
    }

    private static void runTask(
            RequestPermit permit, Task task, Consumer<RuntimeException> onFailure) {
        try {
            try {
                task.run(permit);
            } catch (ThrottledException e) {
                Thread.sleep(ThrottledException.RESPONSE_DELAY);
                throw e;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            onFailure.accept(
                    new StoreException(StoreException.Reason.CLOSED, "the server is stopping"));
        } catch (RuntimeException e) {
            onFailure.accept(e);
        }
    }

    /** Ends a call with the status for a failure. Safe to call from any thread. */
    static void fail(Context context, GrpcServerRequest<?, ?> call, RuntimeException failure) {
        context.runOnContext(_ ->
                tryWrite(() -> {
                    GrpcStatusMapper.endWithError(call.response(), failure);
                    return Future.succeededFuture();
                }));
    }

    /**
     * Runs a write, which must happen on the call's context. Returns a failed future if the call
     * was cancelled or its deadline has passed.
     */
    static Future<Void> tryWrite(Supplier<Future<Void>> write) {
        try {
            return write.get();
        } catch (IllegalStateException e) {
            LOG.debug("event=grpc_answer_too_late reason=\"{}\"", e.getMessage());
            return Future.failedFuture(e);
        }
    }
}
