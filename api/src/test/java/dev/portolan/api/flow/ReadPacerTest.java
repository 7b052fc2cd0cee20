package dev.portolan.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Tests a connection that must pause after its first slice. */
class ReadPacerTest {
    private static final long DELAY_NANOS = TimeUnit.HOURS.toNanos(1);

    private final ByteArrayOutputStream decoded = new ByteArrayOutputStream();
    private boolean hasBacklog = true;
    private int socketReads;

    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new ChannelOutboundHandlerAdapter() {
                        @Override
                        public void read(ChannelHandlerContext context) {
                            socketReads++;
                        }
                    },
                    new ReadPacer(() -> hasBacklog && decoded.size() > 0 ? DELAY_NANOS : 0),
                    new SimpleChannelInboundHandler<ByteBuf>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context, ByteBuf slice) {
                            decoded.writeBytes(ByteBufUtil.getBytes(slice));
                        }
                    });

    @Test
    void readsNothingWhilePausedAndThenDeliversEverythingInOrder() {
        byte[] input = new byte[5_000];
        new Random(1).nextBytes(input);
        socketReads = 0;

        channel.writeInbound(
                Unpooled.wrappedBuffer(input, 0, 3_000),
                Unpooled.wrappedBuffer(input, 3_000, 2_000));
        channel.read();
        passDelay();
        assertThat(decoded.size()).isEqualTo(ReadPacer.SLICE_BYTES);
        assertThat(socketReads).isZero();

        hasBacklog = false;
        passDelay();
        assertThat(decoded.toByteArray()).isEqualTo(input);
        assertThat(socketReads).isPositive();
    }

    @Test
    void releasesUnreadInputWhenTheConnectionCloses() {
        ByteBuf input = Unpooled.wrappedBuffer(new byte[5_000]);
        channel.writeInbound(input);

        channel.finishAndReleaseAll();

        assertThat(input.refCnt()).isZero();
    }

    private void passDelay() {
        channel.advanceTimeBy(DELAY_NANOS, TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }
}
