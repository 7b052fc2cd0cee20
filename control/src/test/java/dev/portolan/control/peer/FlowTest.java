package dev.portolan.control.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class FlowTest {
    private final Flow flow = new Flow();

    @Test
    void whatIsNotConfirmedIsUnread() {
        flow.opened();
        assertThat(flow.unread(5_000)).isEqualTo(5_000);
        flow.confirm(3_000);
        assertThat(flow.unread(5_000)).isEqualTo(2_000);
    }

    @Test
    void aNewConnectionBeginsAnewAndWhatWasSaidOfTheOldOneIsNotBelieved() {
        flow.confirm(9_000);
        flow.opened();
        assertThat(flow.unread(4_000)).isEqualTo(4_000);
        flow.confirm(9_000);
        assertThat(flow.unread(4_000)).isEqualTo(4_000);
        flow.confirm(-1);
        assertThat(flow.unread(4_000)).isEqualTo(4_000);
    }

    @Test
    void whatTheOtherSideIsToldIsOfItsNewestConnection() {
        var old = flow.accepted();
        old.addAndGet(7_000);
        assertThat(flow.read()).isEqualTo(7_000);
        var now = flow.accepted();
        old.addAndGet(1_000);
        assertThat(flow.read()).isZero();
        now.addAndGet(2_000);
        assertThat(flow.read()).isEqualTo(2_000);
    }

    @Test
    void bothSidesCountAFrameAlikeAndAShortOneAsMoreThanItsBytes() {
        assertThat(Flow.weight(new FrameHeader(FrameType.NOTICE, 1, 10, 0))).isEqualTo(1_024);
        assertThat(Flow.weight(new FrameHeader(FrameType.NOTICE, 1, 5_000, 0))).isEqualTo(5_016);
    }
}
