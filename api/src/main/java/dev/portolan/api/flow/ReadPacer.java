package dev.portolan.api.flow;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Passes a connection's decrypted input to the HTTP/2 decoder in small slices, and pauses between
 * them on request. One TLS record can open hundreds of streams, and decoding them all at once would
 * stall every other user of the event loop. A paused connection reads nothing from its socket, so
 * it holds at most one read. Confined to the event loop.
 */
final class ReadPacer extends ChannelDuplexHandler {
    /** Holds about ten requests with compressed headers. */
    static final int SLICE_BYTES = 256;

    private final LongSupplier delayNanos;
    private final Deque<ByteBuf> unread = new ArrayDeque<>();
    private boolean paused;

    /**
     * @param delayNanos returns the time to wait before asking again, or zero to go on
     */
    ReadPacer(LongSupplier delayNanos) {
        this.delayNanos = delayNanos;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        unread.add((ByteBuf) message);
        deliver(context);
    }

    private void deliver(ChannelHandlerContext context) {
        while (!paused && !unread.isEmpty()) {
            long delay = delayNanos.getAsLong();
            if (delay > 0) {
                paused = true;
                context.channel().config().setAutoRead(false);
                var _ =
                        context.executor()
                                .schedule(() -> resume(context), delay, TimeUnit.NANOSECONDS);
            } else {
                context.fireChannelRead(
                        unread.element().readableBytes() > SLICE_BYTES
                                ? unread.element().readRetainedSlice(SLICE_BYTES)
                                : unread.remove());
            }
        }
    }

    private void resume(ChannelHandlerContext context) {
        if (!context.isRemoved()) {
            paused = false;
            deliver(context);
            context.fireChannelReadComplete();
            context.channel().config().setAutoRead(!paused);
        }
    }

    /** The decoder asks for more after each read, which would defeat the pause. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!paused) {
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        unread.forEach(ByteBuf::release);
        unread.clear();
    }
}
