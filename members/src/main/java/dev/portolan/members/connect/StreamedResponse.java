package dev.portolan.members.connect;

import com.google.common.base.Throwables;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.view.MemberStream;

import io.netty.channel.ChannelConfig;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.streams.ReadStream;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** A response of the {@link StreamingClient}, whose body is fetched one chunk at a time. */
public final class StreamedResponse implements MemberStream {
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final int MAX_CHUNK_BYTES = 128 * 1024;

    private sealed interface Signal {}

    private record Chunk(Buffer bytes) implements Signal {}

    private record End(Optional<Throwable> failure) implements Signal {}

    private record Head(
            HttpClientResponse response, ReadStream<Buffer> body, Consumer<Boolean> setReading) {}

    private final ClusterName member;
    private final Context context;
    private final CompletableFuture<Head> head = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Holds the chunks of one read from the network, and the signals of the end. */
    private final BlockingQueue<Signal> signals = new LinkedBlockingQueue<>();

    /**
     * True once the whole body has arrived, and the connection may serve another request. Owned by
     * the event loop.
     */
    private boolean received;

    /** Owned by the reading thread. */
    private boolean ended;

    StreamedResponse(ClusterName member, Context context) {
        this.member = member;
        this.context = context;
    }

    /**
     * Sends the request from the event loop, so that the handlers are set before any data arrives.
     */
    void start(
            Supplier<Future<HttpClientRequest>> connect,
            Function<HttpClientRequest, Future<HttpClientResponse>> send) {
        context.runOnContext(_ ->
                Future.succeededFuture()
                        .compose(_ -> connect.get())
                        .compose(request -> {
                            request.exceptionHandler(this::fail);
                            var _ = closed.thenRun(() -> context.runOnContext(_ -> abort(request)));
                            return send.apply(request).onSuccess(this::begin);
                        })
                        .onFailure(this::fail));
    }

    private void abort(HttpClientRequest request) {
        if (request.connection().protocolVersion() == HttpVersion.HTTP_2) {
            request.cancel();
        } else if (!received) {
            request.connection().close();
        }
    }

    private void begin(HttpClientResponse response) {
        ReadStream<Buffer> body =
                response.statusCode() == SWITCHING_PROTOCOLS ? response.netSocket() : response;
        Consumer<Boolean> setReading = readSwitch(response.request().connection(), body);
        body.exceptionHandler(this::fail);
        body.endHandler(_ -> {
            setReading.accept(true);
            received = true;
            signals.add(new End(Optional.empty()));
        });
        body.handler(bytes -> {
            setReading.accept(false);
            signals.add(new Chunk(bytes));
        });
        head.complete(new Head(response, body, setReading));
    }

    /**
     * Returns the means to stop and resume reading. With HTTP/1.1 it acts on the socket, because
     * Vert.x drops the buffered end of a paused stream when the peer closes.
     */
    private Consumer<Boolean> readSwitch(HttpConnection connection, ReadStream<Buffer> body) {
        if (connection.protocolVersion() == HttpVersion.HTTP_2) {
            return reading -> {
                if (reading) {
                    body.resume();
                } else {
                    body.pause();
                }
            };
        }
        // A write to a member that has closed must not discard the output that is still unread.
        ChannelConfig socket = ((ConnectionBase) connection).channel().config().setAutoClose(false);
        return reading -> {
            if (!received) {
                socket.setAutoRead(reading);
            }
        };
    }

    private void fail(Throwable failure) {
        head.completeExceptionally(failure);
        signals.add(new End(Optional.of(failure)));
    }

    void awaitHead(Duration timeout) throws InterruptedException {
        try {
            head.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            close();
            throw unreachable(e);
        } catch (TimeoutException e) {
            close();
            throw new MemberException(
                    member,
                    MemberException.Reason.UNREACHABLE,
                    "no answer within " + timeout.toSeconds() + " s",
                    e);
        } catch (InterruptedException e) {
            close();
            throw e;
        }
    }

    @Override
    public int status() {
        return head.join().response().statusCode();
    }

    @Override
    public List<String> header(String name) {
        return head.join().response().headers().getAll(name);
    }

    @Override
    public Optional<byte[]> read(Duration timeout) throws InterruptedException {
        if (ended) {
            return Optional.empty();
        }
        if (signals.isEmpty()) {
            context.runOnContext(_ -> resumeIfDrained());
        }
        return switch (signals.poll(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            case null -> Optional.of(new byte[0]);
            case Chunk(Buffer bytes) -> Optional.of(withQueuedChunks(bytes));
            case End(Optional<Throwable> failure) -> {
                ended = true;
                if (failure.isPresent()) {
                    throw unreachable(failure.get());
                }
                yield Optional.empty();
            }
        };
    }

    /** Joins the TLS records of one read, which saves a change of threads for each 16 KiB. */
    private byte[] withQueuedChunks(Buffer first) {
        Buffer joined = Buffer.buffer().appendBuffer(first);
        while (joined.length() < MAX_CHUNK_BYTES && signals.peek() instanceof Chunk(Buffer next)) {
            joined.appendBuffer(next);
            signals.remove();
        }
        return joined.getBytes();
    }

    private void resumeIfDrained() {
        if (signals.isEmpty()) {
            head.join().setReading().accept(true);
        }
    }

    @Override
    public CompletionStage<Void> write(byte[] bytes) {
        if (!(head.join().body() instanceof NetSocket socket)) {
            throw new IllegalStateException("the connection was not upgraded");
        }
        return socket.write(Buffer.buffer(bytes)).toCompletionStage();
    }

    private MemberException unreachable(Throwable failure) {
        Throwable cause = Throwables.getRootCause(failure);
        return new MemberException(
                member,
                MemberException.Reason.UNREACHABLE,
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName()),
                failure);
    }

    @Override
    public void close() {
        signals.add(new End(Optional.empty()));
        closed.complete(null);
    }
}
