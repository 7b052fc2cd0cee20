package dev.portolan.replication.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;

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

    @BeforeEach
    void deny() throws InterruptedException {
        read(false, () -> DENIED);
        running.remove().run();
    }

    @Test
    void aRecentCheckIsRepeatedOnlyBeforeAMove() throws InterruptedException {
        assertThat(read(false, Optional::empty)).isEqualTo(DENIED);
        assertThat(running).isEmpty();

        read(true, Optional::empty);
        assertThat(running).hasSize(1);
    }

    @Test
    void theLastResultStandsInForOneHangingCheck() throws InterruptedException {
        for (int i = 0; i < 100; i++) {
            nowNanos += Duration.ofSeconds(10).toNanos();
            assertThat(read(i % 2 == 1, Optional::empty)).isEqualTo(DENIED);
            assertThat(running).hasSize(1);
        }

        running.remove().run();
        assertThat(read(false, Optional::empty)).isEmpty();
        assertThat(running).isEmpty();
    }

    @Test
    void aFailedCheckLiftsNoDenial() throws InterruptedException {
        read(
                true,
                () -> {
                    throw new IllegalStateException("the store is unavailable");
                });
        running.remove().run();

        assertThat(read(false, Optional::empty)).isEqualTo(DENIED);
    }

    private Optional<CopyDenial> read(boolean fresh, Supplier<Optional<CopyDenial>> preview)
            throws InterruptedException {
        MemberCluster member = MemberClusterFixture.aCluster("lon").build();
        return Optional.ofNullable(
                cache.get(ReplicationTestbed.WORKLOAD, List.of(member), fresh, _ -> preview.get())
                        .get(member.name()));
    }
}
