package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ClientMemory;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.transport.Transport;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;

/**
 * A Vert.x transport that charges each connection to its client when it is accepted. Vert.x itself
 * announces a connection only after the TLS handshake or the first request.
 */
final class MeteredTransport extends NioTransport implements Transport {
    /** A TLS engine, the HTTP codec, and the parsed headers of a few unanswered requests. */
    private static final int CONNECTION_BYTES = 192 << 10;

    /**
     * All pipelined requests of one read are parsed and queued. Netty's default is 16 times 64 KiB.
     */
    private static final int READ_BYTES = 4 << 10;

    private final ClientMemory memory;

    MeteredTransport(ClientMemory memory) {
        this.memory = memory;
    }

    @Override
    public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domainSocket) {
        ChannelFactory<? extends ServerChannel> plain = super.serverChannelFactory(domainSocket);
        return () -> {
            ServerChannel server = plain.newChannel();
            server.pipeline().addFirst(new Acceptor());
            return server;
        };
    }

    private final class Acceptor extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            var channel = (Channel) accepted;
            channel.config()
                    .setRecvByteBufAllocator(
                            new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1));
            channel.pipeline().addFirst(new Meter());
            context.fireChannelRead(accepted);
        }
    }

    private final class Meter extends ChannelInboundHandlerAdapter {
        /** A busy event loop reads many connections before it runs the tasks that close them. */
        private volatile boolean isShed;

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            if (isShed) {
                ReferenceCountUtil.release(bytes);
            } else {
                context.fireChannelRead(bytes);
            }
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            Channel channel = context.channel();
            Runnable close =
                    () -> {
                        isShed = true;
                        channel.eventLoop()
                                .execute(() -> channel.unsafe().close(channel.voidPromise()));
                    };
            memory.tryOpen(
                            ((InetSocketAddress) channel.remoteAddress()).getAddress(),
                            CONNECTION_BYTES,
                            close)
                    .ifPresentOrElse(
                            held -> {
                                var _ = channel.closeFuture().addListener(_ -> held.close());
                            },
                            close);
            context.fireChannelActive();
        }
    }

    @Override
    public String name() {
        return "metered-nio";
    }

    @Override
    public boolean available() {
        return true;
    }

    @Override
    public @Nullable Throwable unavailabilityCause() {
        return null;
    }

    @Override
    public io.vertx.core.spi.transport.Transport implementation() {
        return this;
    }
}
