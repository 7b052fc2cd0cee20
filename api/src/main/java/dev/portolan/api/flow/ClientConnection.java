package dev.portolan.api.flow;

import dev.portolan.api.security.UserIdentity;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * An accepted client connection, which is closed after too long without an open request. Received
 * bytes do not count as activity, so a client cannot hold it open by sending headers slowly.
 */
public final class ClientConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final Duration CERTIFICATE_CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * The time allowed for the TLS handshake and the first request's headers. Also the interval of
     * idle checks.
     */
    static final Duration FIRST_REQUEST_TIMEOUT = Duration.ofSeconds(20);

    /** Gives an idle timeout of 100 to 120 s, so that Go clients, which use 90 s, close first. */
    static final int MAX_IDLE_CHECKS = 5;

    private static final int MAX_CONSOLIDATED_FLUSHES = 256;
    private static final int MAX_ANSWERED_STREAMS = 4;

    private static final AttributeKey<ClientConnection> KEY =
            AttributeKey.valueOf(ClientConnection.class, "connection");

    private final ConnectionLimits limits;
    private final Channel channel;
    private final String address;
    private final AtomicInteger openRequests = new AtomicInteger();

    // Owned by the channel's event loop. The count starts at the limit, so the first idle check
    // closes a connection that has sent no request.
    private int idleChecks = MAX_IDLE_CHECKS;
    private boolean authenticated;
    private boolean certificateRefused;

    /** The account of the latest request. Owned by the event loop. */
    private @Nullable UserFlowAccount account;

    ClientConnection(ConnectionLimits limits, Channel channel, String address) {
        this.limits = limits;
        this.channel = channel;
        this.address = address;
    }

    /** Returns the connection of a request to a server that uses {@link ConnectionLimits}. */
    public static ClientConnection of(HttpServerRequest request) {
        return of(request.connection());
    }

    public static ClientConnection of(HttpConnection connection) {
        return ((HttpServerConnection) connection)
                .channelHandlerContext()
                .channel()
                .attr(KEY)
                .get();
    }

    void start() {
        channel.attr(KEY).set(this);
        long millis = FIRST_REQUEST_TIMEOUT.toMillis();
        Future<?> checks =
                channel.eventLoop()
                        .scheduleWithFixedDelay(
                                this::closeIfIdle, millis, millis, TimeUnit.MILLISECONDS);
        var _ =
                channel.closeFuture()
                        .addListener(_ -> {
                            checks.cancel(false);
                            limits.removeAnonymous(this);
                        });
        ChannelHandlerContext context = channel.pipeline().context(SslHandler.class);
        if (context != null && context.handler() instanceof SslHandler tls) {
            var _ =
                    tls.handshakeFuture()
                            .addListener(handshake -> {
                                // HTTP/1.1 has one request at a time.
                                if (handshake.isSuccess()
                                        && ApplicationProtocolNames.HTTP_2.equals(
                                                tls.applicationProtocol())) {
                                    var pacer = new ReadPacer(this::readDelayNanos);
                                    channel.pipeline().addAfter(context.name(), null, pacer);
                                }
                            });
        }
    }

    private long readDelayNanos() {
        return account == null ? 0 : account.readDelayNanos();
    }

    /**
     * Reads this connection slowly while the user of a request has a backlog. Call this on the
     * event loop.
     */
    public void paceLike(RequestPermit permit) {
        if (channel.pipeline().get(ReadPacer.class) != null) {
            account = permit.account();
            account.recordPacedRequest();
        }
    }

    /** Returns the client's IPv4 address or IPv6 network. */
    public String address() {
        return address;
    }

    /**
     * Counts a request as open until {@link #endRequest}. Call this on the event loop.
     *
     * @return false if the user has too many connections, in which case call {@link #abort}
     */
    public boolean beginRequest(UserIdentity caller) {
        openRequests.incrementAndGet();
        idleChecks = 0;
        if (authenticated || caller.equals(UserIdentity.ANONYMOUS)) {
            return true;
        }
        if (!caller.groups().contains(UserIdentity.ADMINISTRATORS)) {
            if (!limits.tryAdd(caller.limitedAs())) {
                return false;
            }
            var _ = channel.closeFuture().addListener(_ -> limits.remove(caller.limitedAs()));
        }
        authenticated = true;
        limits.removeAnonymous(this);
        return true;
    }

    /**
     * Makes the writes of one event loop turn share a TLS record and a system call. A change
     * reaches many watches of an HTTP/2 connection at once, and flushing each took two thirds of
     * the event loop's time. Call this on the event loop; further calls have no effect.
     */
    public void consolidateFlushes() {
        ChannelPipeline pipeline = channel.pipeline();
        ChannelHandlerContext tls = pipeline.context(SslHandler.class);
        if (tls != null && pipeline.get(FlushConsolidationHandler.class) == null) {
            pipeline.addAfter(
                    tls.name(),
                    null,
                    new FlushConsolidationHandler(MAX_CONSOLIDATED_FLUSHES, true));
        }
    }

    /** Ends a request. Call once, on any thread. */
    public void endRequest() {
        openRequests.decrementAndGet();
    }

    /** Closes the socket immediately and discards pending output. Safe to call from any thread. */
    public void abort() {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        var _ = first == null ? channel.close() : first.close();
    }

    /**
     * Aborts this connection when its client certificate stops being valid. If it is invalid
     * already, the connection stays open, so that requests get a 401. Call this on the event loop.
     *
     * @param refusal supplies the current reason to refuse the certificate
     */
    public void abortOnceRefused(Supplier<Optional<String>> refusal) {
        certificateRefused = refusal.get().isPresent();
        long millis = CERTIFICATE_CHECK_INTERVAL.toMillis();
        Future<?> checks =
                channel.eventLoop()
                        .scheduleWithFixedDelay(
                                () -> onCertificateChecked(refusal.get()),
                                millis,
                                millis,
                                TimeUnit.MILLISECONDS);
        var _ = channel.closeFuture().addListener(_ -> checks.cancel(false));
    }

    /**
     * Bounds the HTTP/2 streams that a client leaves open after their responses, which no permit
     * counts. The oldest is reset without an error (RFC 9113, section 8.1).
     */
    public void limitAnsweredStreams() {
        ChannelHandlerContext context = channel.pipeline().context(Http2ConnectionHandler.class);
        if (context == null || !(context.handler() instanceof Http2ConnectionHandler http2)) {
            return;
        }
        SequencedSet<Integer> answered = new LinkedHashSet<>();
        http2.connection()
                .addListener(
                        new Http2ConnectionAdapter() {
                            @Override
                            public void onStreamHalfClosed(Http2Stream stream) {
                                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL
                                        && answered.add(stream.id())
                                        && answered.size() > MAX_ANSWERED_STREAMS) {
                                    int oldest = answered.removeFirst();
                                    channel.eventLoop()
                                            .execute(() -> {
                                                var _ =
                                                        http2.resetStream(
                                                                context,
                                                                oldest,
                                                                Http2Error.NO_ERROR.code(),
                                                                context.newPromise());
                                                http2.flush(context);
                                            });
                                }
                            }

                            @Override
                            public void onStreamClosed(Http2Stream stream) {
                                answered.remove(stream.id());
                            }
                        });
    }

    private void onCertificateChecked(Optional<String> refusal) {
        if (refusal.isPresent() && !certificateRefused) {
            LOG.warn("event=session-ended client={} reason=\"{}\"", address, refusal.get());
            abort();
        }
        certificateRefused = refusal.isPresent();
    }

    private void closeIfIdle() {
        idleChecks = openRequests.get() > 0 ? 0 : idleChecks + 1;
        if (idleChecks > MAX_IDLE_CHECKS) {
            abort();
        }
    }
}
