package dev.portolan.api.flow;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The JDK's TLS engine with a callback for each accepted socket. Vert.x reports a connection only
 * after its handshake, which is too late to bound unfinished handshakes.
 */
final class TlsAcceptHook extends JdkSSLEngineOptions {
    private final Consumer<Channel> onAccept;

    TlsAcceptHook(Consumer<Channel> onAccept) {
        this.onAccept = onAccept;
    }

    @Override
    public TlsAcceptHook copy() {
        return new TlsAcceptHook(onAccept);
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return new DefaultSslContextFactory(SslProvider.JDK, false) {
            @Override
            public SslContext create() throws SSLException {
                return new HookedContext(super.create());
            }
        };
    }

    private final class HookedContext extends DelegatingSslContext {
        /**
         * Computes the keys and signatures of handshakes, which take milliseconds each, so that new
         * connections do not stall the established ones. Its one thread ends when it is idle.
         */
        private final Executor handshakes =
                new ThreadPoolExecutor(
                        0,
                        1,
                        10,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(ConnectionLimits.MAX_ANONYMOUS),
                        Thread.ofPlatform().daemon().name("tls-handshakes").factory(),
                        new ThreadPoolExecutor.CallerRunsPolicy());

        HookedContext(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {}

        @Override
        protected SslHandler newHandler(
                ByteBufAllocator allocator, boolean startTls, Executor executor) {
            return handler(newEngine(allocator));
        }

        @Override
        protected SslHandler newHandler(
                ByteBufAllocator allocator,
                String host,
                int port,
                boolean startTls,
                Executor executor) {
            return handler(newEngine(allocator, host, port));
        }

        private SslHandler handler(SSLEngine engine) {
            return new SslHandler(engine, handshakes) {
                @Override
                public void handlerAdded(ChannelHandlerContext context) throws Exception {
                    super.handlerAdded(context);
                    onAccept.accept(context.channel());
                }
            };
        }
    }
}
