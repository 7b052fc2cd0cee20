package dev.portolan.api.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.security.Identity;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

class FlowControlTest {
    private static final Identity MALLORY = new Identity("mallory", List.of());
    private static final Identity ALICE = new Identity("alice", List.of());
    private static final long SECOND = 1_000_000_000;
    private static final int MIB = 1 << 20;

    /**
 * Uses a negligible refill rate and no queueing, so results do not depend on timing.
 */
    private FlowControl flow = withBurst(Duration.ofSeconds(10));

    @Test
    void budgetRefillsUpToTheBurstAndCapsDebt() {
        var budget =
                new CpuBudget(
                        new UserLimits(
                                Duration.ofMillis(250), Duration.ofSeconds(2), 1, Duration.ZERO),
                        0);
        budget.charge(3 * SECOND, 100 * SECOND);
        assertThat(budget.delayNanos(100 * SECOND)).isEqualTo(4 * SECOND);
        assertThat(budget.delayNanos(104 * SECOND)).isZero();
        assertThat(budget.isFull(111 * SECOND)).isFalse();
        assertThat(budget.isFull(112 * SECOND)).isTrue();
        budget.charge(3600 * SECOND, 112 * SECOND);
        assertThat(budget.delayNanos(112 * SECOND)).isEqualTo(60 * SECOND);
    }

    @Test
void pacesAUserWhoSpendsSavedCpuTime() {
var limits = new UserLimits(Duration.ofMillis(1), Duration.ofSeconds(10), 1, Duration.ZERO);
var account = new UserAccount("mallory", false, limits, new UserAccount.Totals());
long deadline = System.nanoTime() + 30 * SECOND;

account.charge(SECOND / 4);
assertThat(account.cpuDelayNanos(deadline)).isZero();

account.charge(SECOND);
assertThat(account.cpuDelayNanos(deadline)).isBetween(1L, 30 * SECOND);
}

@Test
void chargesForOpeningWatches() {
flow = withBurst(Duration.ofMillis(5));

open(MALLORY).startWatch();

assertThatThrownBy(open(MALLORY)::admit).hasMessageContaining("share of CPU time");
}

@Test
void chargesCpuTimeToItsUserAlone() throws InterruptedException {
        flow = withBurst(Duration.ofMillis(5));
        open(MALLORY)
                .execute(() -> {
                    var threads = ManagementFactory.getThreadMXBean();
                    long end = threads.getCurrentThreadCpuTime() + 20_000_000;
                    while (threads.getCurrentThreadCpuTime() < end) {
                        Thread.onSpinWait();
                    }
                    return true;
                });
        assertThatThrownBy(open(MALLORY)::admit).hasMessageContaining("share of CPU time");
        assertThat(open(ALICE).execute(() -> "served")).isEqualTo("served");
    }

    @Test
    void chargesStoredBytesButNotToAdministrators() throws InterruptedException {
        write(MALLORY, 30 * MIB);
        assertThatThrownBy(() -> write(MALLORY, 1)).isInstanceOf(ThrottledException.class);
        write(Identity.administrator("root"), 30 * MIB);
        write(Identity.administrator("root"), 1);
        for (int i = 0; i < 500; i++) {
            write(ALICE, 8192);
        }
    }

    @Test
    void boundsBodiesInFlightPerUserAndInTotal() {
        RequestPermit first = open(MALLORY);
        first.receive(16 * MIB);
        assertThatThrownBy(() -> open(MALLORY).receive(1)).hasMessageContaining("request bodies");
        for (int i = 0; i < 5; i++) {
            open(new Identity("user-" + i, List.of())).receive(16 * MIB);
        }
        assertThatThrownBy(() -> open(ALICE).receive(MIB)).hasMessageContaining("request bodies");
        open(ALICE).receive(10_000);
        first.close();
        open(ALICE).receive(MIB);
    }

    @Test
    void encodesNothingWhileTooMuchIsUnread() throws InterruptedException {
        RequestPermit watch = open(MALLORY);
        var encoded = new AtomicInteger();
        Supplier<Optional<Integer>> event = () -> Optional.of(encoded.incrementAndGet());
        for (int i = 0; i < 8; i++) {
            watch.encode(event, _ -> MIB);
        }
        assertThatThrownBy(() -> watch.encode(event, _ -> MIB)).hasMessageContaining("unread");
        watch.flushed(MIB);
        assertThat(watch.encode(event, _ -> MIB)).contains(9);
        write(MALLORY, 1);
        watch.buffered(8 * MIB);
        assertThatThrownBy(() -> write(MALLORY, 1)).hasMessageContaining("unread");
    }

    @Test
    void boundsOpenRequestsOfEachAnonymousAddress() {
        for (int i = 0; i < 1024; i++) {
            open(Identity.ANONYMOUS).admit();
        }
        for (int i = 0; i < 1024; i++) {
            assertThatThrownBy(open(Identity.ANONYMOUS)::admit)
                    .hasMessageContaining("open requests");
        }
        assertThat(flow.open(Identity.ANONYMOUS, "192.0.2.1")).isEmpty();
        flow.open(Identity.ANONYMOUS, "192.0.2.2").orElseThrow().admit();
    }

    @Test
    void changesOneLargeObjectAtATime() throws Exception {
        var account =
                new UserAccount("mallory", false, UserLimits.DEFAULT, new UserAccount.Totals());
        Supplier<Boolean> large =
                () -> {
                    RequestCost.awaitTurnFor(() -> MIB);
                    return true;
                };
        CompletableFuture<Boolean> second =
                RequestCost.measured(
                        account,
                        () -> {
                            assertThat(large.get()).isTrue();
                            var waiting =
                                    CompletableFuture.supplyAsync(
                                            () -> RequestCost.measured(account, large));
                            await().until(account.largeObject::hasQueuedThreads);
                            return waiting;
                        });
        assertThat(second.get(20, TimeUnit.SECONDS)).isTrue();
    }

    private static FlowControl withBurst(Duration burst) {
        return new FlowControl(new UserLimits(Duration.ofNanos(1000), burst, 2, Duration.ZERO));
    }

    private RequestPermit open(Identity user) {
        return flow.open(user, "192.0.2.1").orElseThrow();
    }

    private void write(Identity user, long bytes) throws InterruptedException {
        try (RequestPermit permit = open(user)) {
            permit.admit();
            permit.execute(() -> {
                RequestCost.chargeWrite(() -> bytes);
                return true;
            });
        }
    }
}
