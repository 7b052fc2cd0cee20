package dev.portolan.api.grpc;

import com.google.protobuf.MessageLite;

import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.model.resource.ResourceStore.Subscription;

import io.vertx.core.Context;
import io.vertx.grpc.server.GrpcServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The response stream of a gRPC watch. Responses are produced on the store's thread and written on the call's Vert.x context. A client that reads too slowly gets an error that tells it to resume.
 * @param <A> the response message type
 */
final class WatchCall<A extends MessageLite> {
    private static final int MOST_UNWRITTEN = 10_000;

    private final Context context;
    private final RequestPermit permit;
    private final GrpcServerRequest<?, A> call;
    private final AtomicInteger unwritten = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicReference<@Nullable Subscription> subscription = new AtomicReference<>();

    /**
 * Accessed only on the call's context.
 */
    private boolean begun;

    WatchCall(Context context, GrpcServerRequest<?, A> call, RequestPermit permit) {
        this.permit = permit;
        this.context = context;
        this.call = call;
        call.errorHandler(error -> close());
        call.exceptionHandler(error -> close());
        call.response().exceptionHandler(error -> close());
        // Vert.x ends a call at its deadline without calling any of these handlers.
        Optional.ofNullable(call.deadline())
                .ifPresent(deadline -> deadline.onSuccess(_ -> close()));
    }

    /**
 * Takes ownership of the subscription that feeds this stream, and sends the response headers.
 */
    void open(Subscription fed) {
        subscription.set(fed);
        if (ended.get()) {
            unsubscribe();
        }
        context.runOnContext(started -> {
            if (!ended.get() && !begun) {
                begun = true;
                call.response().writeHead();
            }
        });
    }

    boolean isEnded() {
        return ended.get();
    }

    /**
 * Builds and sends a response. Blocks while the user has too much unread output.
 */
    void write(Supplier<A> answer) {
        if (ended.get()) {
            return;
        }
        if (unwritten.incrementAndGet() > MOST_UNWRITTEN) {
            end(
                    new QueryException(
                            QueryException.Reason.OVERLOADED,
                            "this client has fallen behind: resume at the revision of its last"
                                    + " response"));
            return;
        }
        try {
            permit.encode(() -> Optional.of(answer.get()), MessageLite::getSerializedSize)
                    .ifPresent(this::send);
        } catch (ThrottledException e) {
            end(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
        }
    }

    private void send(A answer) {
        int bytes = answer.getSerializedSize();
        context.runOnContext(_ -> {
            if (ended.get()) {
                permit.flushed(bytes);
                return;
            }
            begun = true;
            CallThreads.write(() -> call.response().write(answer))
                    .onComplete(written -> {
                        unwritten.decrementAndGet();
                        permit.flushed(bytes);
                        if (written.failed()) {
                            close();
                        }
                    });
        });
    }

    void end(RuntimeException reason) {
        if (close()) {
            CallThreads.fail(context, call, reason);
        }
    }

    /**
 * Releases the subscription and the permit. Returns true on the first call only.
 */
    private boolean close() {
        boolean first = ended.compareAndSet(false, true);
        unsubscribe();
        permit.close();
        return first;
    }

    private void unsubscribe() {
        Subscription open = subscription.getAndSet(null);
        if (open != null) {
            open.close();
        }
    }
}
