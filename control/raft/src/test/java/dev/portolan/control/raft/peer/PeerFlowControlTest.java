package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Tests the estimate of the bytes that a peer has not read yet, which tells a sender whether a
 * write could block. A frame counts as its payload plus a 16-byte header, but at least as 1,024
 * bytes, because small frames occupy more of a socket buffer than their length.
 */
final class PeerFlowControlTest {
    private final PeerFlowControl flow = new PeerFlowControl();

    @Test
    void subtractsAcknowledgedFromSentBytes() {
        flow.resetOutbound();
        assertThat(flow.unacknowledgedBytes(5_000)).isEqualTo(5_000);
        flow.acknowledge(3_000);
        assertThat(flow.unacknowledgedBytes(5_000)).isEqualTo(2_000);
    }

    @Test
    void ignoresAcknowledgementsOfPreviousConnection() {
        flow.acknowledge(9_000);
        flow.resetOutbound();
        assertThat(flow.unacknowledgedBytes(4_000)).isEqualTo(4_000);
        flow.acknowledge(9_000);
        assertThat(flow.unacknowledgedBytes(4_000)).isEqualTo(4_000);
        flow.acknowledge(-1);
        assertThat(flow.unacknowledgedBytes(4_000)).isEqualTo(4_000);
    }

    @Test
    void reportsBytesOfLatestInboundConnection() {
        var old = flow.resetInbound();
        old.addAndGet(7_000);
        assertThat(flow.receivedBytes()).isEqualTo(7_000);
        var current = flow.resetInbound();
        old.addAndGet(1_000);
        assertThat(flow.receivedBytes()).isZero();
        current.addAndGet(2_000);
        assertThat(flow.receivedBytes()).isEqualTo(2_000);
    }

    @Test
    void countsSmallFrameAtMinimumWeight() {
        assertThat(PeerFlowControl.weight(new FrameHeader(FrameType.ONE_WAY, 1, 10, 0)))
                .isEqualTo(1_024);
        assertThat(PeerFlowControl.weight(new FrameHeader(FrameType.ONE_WAY, 1, 5_000, 0)))
                .isEqualTo(5_016);
    }
}
