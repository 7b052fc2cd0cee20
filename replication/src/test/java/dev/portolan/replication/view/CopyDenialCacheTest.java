package dev.portolan.replication.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import com.google.common.collect.Iterables;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.replication.fake.ReplicationTestbed;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;

/** Tests that a slow or failing admission neither blocks the reader nor changes what it knows. */
class CopyDenialCacheTest {
    private static final Optional<CopyDenial> DENIED =
            Optional.of(new CopyDenial("no hostPID", true));

    private final Queue<Runnable> running = new ArrayDeque<>();
    private long nowNanos;
    private final Ticker ticker =
            new Ticker() {
                @Override
                public long read() {
                    return nowNanos;
                }
            };
    private final CopyDenialCache cache = new CopyDenialCache(running::add, ticker, Duration.ZERO);

    private Supplier<Optional<CopyDenial>> admission = () -> DENIED;

    @BeforeEach
    void deny() throws InterruptedException {
        assertThat(readAfter(0, false)).isEqualTo(new CopyCheck(Optional.empty(), true));
        running.remove().run();
        assertThat(readAfter(0, false)).isEqualTo(new CopyCheck(DENIED, false));
    }

    @Test
    void aRecentCheckIsRepeatedOnlyBeforeAMove() throws InterruptedException {
        assertThat(readAfter(9, false).isRunning()).isFalse();
        assertThat(readAfter(0, true).isRunning()).isTrue();
    }

    @Test
    void theLastResultStandsInForOneHangingCheck() throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            assertThat(readAfter(10, false)).isEqualTo(new CopyCheck(DENIED, true));
        }

        assertThat(running).hasSize(1);
    }

    @Test
    void aSlowReaderSeesTheResultOfASlowCheck() throws InterruptedException {
        admission = Optional::empty;
        readAfter(10, true);
        running.remove().run();

        assertThat(readAfter(60, true)).isEqualTo(new CopyCheck(Optional.empty(), false));
        assertThat(readAfter(1, true).isRunning()).isFalse();
    }

    @Test
    void aFailedCheckLiftsNoDenial() throws InterruptedException {
        admission =
                () -> {
                    throw new IllegalStateException("the store is unavailable");
                };
        readAfter(10, false);
        running.remove().run();

        assertThat(readAfter(0, false)).isEqualTo(new CopyCheck(DENIED, false));
    }

    private CopyCheck readAfter(int seconds, boolean fresh) throws InterruptedException {
        nowNanos += Duration.ofSeconds(seconds).toNanos();
        MemberCluster member = MemberClusterFixture.aCluster("lon").build();
        return Iterables.getOnlyElement(
                cache.get(ReplicationTestbed.WORKLOAD, List.of(member), fresh, _ -> admission.get())
                        .values());
    }
}
