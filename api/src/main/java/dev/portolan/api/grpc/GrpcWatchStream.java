package dev.portolan.api.grpc;

import com.google.protobuf.MessageLite;

import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.resource.ResourceStore.Subscription;

import io.vertx.core.Context;
import io.vertx.grpc.server.GrpcServerRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The response stream of a gRPC watch. Responses are produced on the store's thread and written on
 * the call's Vert.x context. A client that reads too slowly gets an error that tells it to resume.
 *
 * @param <A> the response message type
 */
final class GrpcWatchStream<A extends MessageLite> {
    private static final int MAX_PENDING_RESPONSES = 10_000;

    private final Context context;
    private final RequestPermit permit;
    private final GrpcServerRequest<?, A> call;
    private final AtomicInteger pendingResponses = new AtomicInteger();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final CountDownLatch endSignal = new CountDownLatch(1);
    private final AtomicReference<@Nullable Subscription> subscription = new AtomicReference<>();

    /** Accessed only on the call's context. */
    private boolean headersSent;

    GrpcWatchStream(Context context, GrpcServerRequest<?, A> call, RequestPermit permit) {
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
    void attach(Subscription source) {
        subscription.set(source);
        if (ended.get()) {
            unsubscribe();
        }
        context.runOnContext(_ -> {
            if (!ended.get() && !headersSent) {
                headersSent = true;
                call.response().writeHead();
            }
        });
    }

    boolean isEnded() {
        return ended.get();
    }

    /** Waits for the stream to end. Returns false if it is still open after the timeout. */
    boolean awaitEnd(Duration timeout) throws InterruptedException {
        return endSignal.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Builds and sends a response. Blocks while the user has too much unread output. */
    void write(Supplier<A> response) {
        if (ended.get()) {
            return;
        }
        if (pendingResponses.incrementAndGet() > MAX_PENDING_RESPONSES) {
            end(
                    new RpcException(
                            RpcException.Reason.OVERLOADED,
                            "this client has fallen behind: resume at the revision of its last"
                                    + " response"));
            return;
        }
        try {
            permit.encode(() -> Optional.of(response.get()), MessageLite::getSerializedSize)
                    .ifPresent(this::send);
        } catch (ThrottledException | RpcException e) {
            end(e);
        } catch (ApiException e) {
            end(RpcException.from(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
        }
    }

    private void send(A response) {
        int bytes = response.getSerializedSize();
        context.runOnContext(_ -> {
            if (ended.get()) {
                permit.releaseOutput(bytes);
                return;
            }
            headersSent = true;
            GrpcCallExecutor.tryWrite(() -> call.response().write(response))
                    .onComplete(written -> {
                        pendingResponses.decrementAndGet();
                        permit.releaseOutput(bytes);
                        if (written.failed()) {
                            close();
                        }
                    });
        });
    }

    void end(RuntimeException reason) {
        if (close()) {
            GrpcCallExecutor.fail(context, call, reason);
        }
    }

    /** Releases the subscription and the permit. Returns true on the first call only. */
    private boolean close() {
        boolean first = ended.compareAndSet(false, true);
        unsubscribe();
        permit.close();
        endSignal.countDown();
        return first;
    }

    private void unsubscribe() {
        Subscription active = subscription.getAndSet(null);
        if (active != null) {
            active.close();
        }
    }
}
