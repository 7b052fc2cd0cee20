package dev.portolan.api.grpc;

import com.google.protobuf.MessageLite;

import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.security.Identity;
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
 * Runs blocking gRPC handlers off the event loop under flow control, and writes each response on its call's Vert.x context.
 */
final class CallThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);

    private final Vertx vertx;
    private final Callers callers;
    private final Executor threads;
    private final FlowControl flow;

    CallThreads(Vertx vertx, Callers callers, FlowControl flow, Executor threads) {
        this.flow = flow;
        this.vertx = vertx;
        this.callers = callers;
        this.threads = threads;
    }

    /**
 * The blocking handler of a unary call, with request type {@code Q} and response type {@code A}.
 */
    interface Work<Q, A> {
        A answer(Q request, Identity identity);
    }

    /** Returns the identity that the call acts as. */
    Identity caller(GrpcServerRequest<?, ?> call) {
        return callers.caller(call);
    }

    /**
 * Serves a unary call. Like {@link #run} and {@link #watch}, this must be called on the call's Vert.x context.
 */
    <Q extends MessageLite, A extends MessageLite> void unary(
            GrpcServerRequest<Q, A> call, Work<Q, A> work) {
        Context context = vertx.getOrCreateContext();
        // Resolve the audit identity first: a token that expires between these two lines then fails
        // the call instead of producing events without a user.
        WriteAudit audit = callers.writeAudit(call);
        Identity identity = caller(call);
        call.handler(request ->
                start(
                        context,
                        call,
                        identity,
                        permit -> {
                            // A queued call keeps its message even if the client cancels it.
                            permit.receive(request.getSerializedSize());
                            A answer =
                                    permit.execute(() ->
                                            audit.during(() -> work.answer(request, identity)));
                            int bytes = answer.getSerializedSize();
                            permit.buffered(bytes);
                            context.runOnContext(_ ->
                                    write(() -> call.response().end(answer))
                                            .onComplete(_ -> permit.flushed(bytes)));
                        }));
    }

    /** Runs work that may block; an exception ends the call. */
    void run(Context context, GrpcServerRequest<?, ?> call, Identity identity, Runnable work) {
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
            Identity identity,
            Consumer<WatchCall<A>> subscribe) {
        open(call, identity)
                .ifPresent(permit -> {
                    WatchCall<A> answers = new WatchCall<>(context, call, permit);
                    threads.execute(() ->
                            attempt(
                                    permit,
                                    _ -> {
                                        permit.startWatch();
                                        permit.execute(() -> {
                                            subscribe.accept(answers);
                                            return true;
                                        });
                                    },
                                    answers::end));
                });
    }

    /** Blocking work under a permit. */
    private interface Task {
        void run(RequestPermit permit) throws InterruptedException;
    }

    private void start(
            Context context, GrpcServerRequest<?, ?> call, Identity identity, Task task) {
        open(call, identity)
                .ifPresent(permit ->
                        threads.execute(() -> {
                            try (permit) {
                                attempt(permit, task, failure -> fail(context, call, failure));
                            }
                        }));
    }

    /**
 * Opens a separate permit for the handler, which keeps running after the client cancels the call.
 */
    private Optional<RequestPermit> open(GrpcServerRequest<?, ?> call, Identity identity) {
        Optional<RequestPermit> permit =
                flow.open(identity, call.connection().remoteAddress().host());
        if (permit.isEmpty()) {
            Statuses.end(
                    call.response(),
                    new QueryException(
                            QueryException.Reason.OVERLOADED,
                            "too many calls are open; try again later"));
        }
        return permit;
    }

    private static void attempt(
            RequestPermit permit, Task task, Consumer<RuntimeException> failed) {
        try {
            try {
                task.run(permit);
            } catch (ThrottledException e) {
                Thread.sleep(ThrottledException.ANSWER_DELAY);
                throw e;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failed.accept(
                    new StoreException(StoreException.Reason.CLOSED, "the server is stopping"));
        } catch (RuntimeException e) {
            failed.accept(e);
        }
    }

    /**
 * Ends a call with the status for a failure. Safe to call from any thread.
 */
    static void fail(Context context, GrpcServerRequest<?, ?> call, RuntimeException failure) {
        context.runOnContext(_ ->
                write(() -> {
                    Statuses.end(call.response(), failure);
                    return Future.succeededFuture();
                }));
    }

    /**
 * Runs a write, which must happen on the call's context. Returns a failed future if the call was cancelled or its deadline has passed.
 */
    static Future<Void> write(Supplier<Future<Void>> write) {
        try {
            return write.get();
        } catch (IllegalStateException e) {
            LOG.debug("event=grpc_answer_too_late reason=\"{}\"", e.getMessage());
            return Future.failedFuture(e);
        }
    }
}
