package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.engines.leader.NotLeaderException;

import org.junit.jupiter.api.Test;

/**
 * Tests the tally of a heartbeat round that confirms leadership. A counter takes the number of
 * acknowledgements needed and the number of peers; neither includes the leader.
 */
class QuorumCounterTest {
    @Test
    void singleNodeHasQuorumImmediately() {
        assertThat(new QuorumCounter(0, 0).quorum()).isCompleted();
    }

    @Test
    void oneOfTwoPeersCompletesQuorumOfThreeNodes() {
        QuorumCounter counter = new QuorumCounter(1, 2);
        assertThat(counter.quorum()).isNotDone();
        counter.onResponse(true);
        assertThat(counter.quorum()).isCompleted();
    }

    @Test
    void waitsAfterRejectionWhileQuorumIsPossible() {
        QuorumCounter counter = new QuorumCounter(1, 2);
        counter.onResponse(false);
        assertThat(counter.quorum()).isNotDone();
        counter.onResponse(true);
        assertThat(counter.quorum()).isCompleted();
    }

    @Test
    void failsAsSoonAsQuorumIsImpossible() {
        QuorumCounter counter = new QuorumCounter(2, 4);
        counter.onResponse(true);
        counter.onResponse(false);
        counter.onResponse(false);
        assertThat(counter.quorum()).isNotDone();
        counter.onResponse(false);
        assertThat(counter.quorum())
                .isCompletedExceptionally()
                .failsWithin(0, java.util.concurrent.TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void ignoresResponsesAfterQuorum() {
        QuorumCounter counter = new QuorumCounter(1, 2);
        counter.onResponse(true);
        counter.onResponse(false);
        assertThat(counter.quorum()).isCompleted();
    }
}
