package dev.portolan.api.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.security.UserIdentity;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Tests that a heavy user, mallory, is throttled while alice is still served. Each user has a token
 * bucket of CPU time, to which watches and stored bytes are also charged at an estimated cost.
 */
class FlowControlTest {
    private static final UserIdentity MALLORY = new UserIdentity("mallory", List.of());
    private static final UserIdentity ALICE = new UserIdentity("alice", List.of());
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final int MIB = 1 << 20;

    /** Uses a negligible refill rate and no queueing, so results do not depend on timing. */
    private FlowControl flow = withBurst(Duration.ofSeconds(10));

    @Test
    void budgetRefillsUpToTheBurstAndCapsDebt() {
        var budget =
                new CpuBudget(
                        new UserLimits(
                                Duration.ofMillis(250), Duration.ofSeconds(2), 1, Duration.ZERO),
                        0);
        budget.charge(3 * SECOND_NANOS, 100 * SECOND_NANOS);
        assertThat(budget.delayNanos(100 * SECOND_NANOS)).isEqualTo(4 * SECOND_NANOS);
        assertThat(budget.delayNanos(104 * SECOND_NANOS)).isZero();
        assertThat(budget.isFull(111 * SECOND_NANOS)).isFalse();
        assertThat(budget.isFull(112 * SECOND_NANOS)).isTrue();
        budget.charge(3600 * SECOND_NANOS, 112 * SECOND_NANOS);
        assertThat(budget.delayNanos(112 * SECOND_NANOS)).isEqualTo(60 * SECOND_NANOS);
    }

    /**
     * A user who spends more than a twentieth of the burst at once is delayed, but not rejected.
     */
    @Test
    void pacesAUserWhoSpendsSavedCpuTime() {
        var limits = new UserLimits(Duration.ofMillis(1), Duration.ofSeconds(10), 1, Duration.ZERO);
        var account = competingAccount(limits);
        long deadline = System.nanoTime() + 30 * SECOND_NANOS;

        account.charge(SECOND_NANOS / 4);
        assertThat(account.cpuDelayNanos(deadline)).isZero();

        account.charge(SECOND_NANOS);
        assertThat(account.cpuDelayNanos(deadline)).isBetween(1L, 30 * SECOND_NANOS);
    }

    @Test
    void onlyAUsersSingleOpenRequestStartsOnAPlatformThread() throws Exception {
        List<Runnable> queued = new ArrayList<>();
        try (RequestPermit first = flow.open(ALICE, "").orElseThrow()) {
            var staysOnItsThread =
                    new FutureTask<>(() ->
                            first.execute(Thread::currentThread).equals(Thread.currentThread()));
            first.start(staysOnItsThread, queued::add);
            assertThat(queued).isEmpty();
            assertThat(staysOnItsThread.get()).isTrue();

            flow.open(ALICE, "").orElseThrow().start(() -> {}, queued::add);
            assertThat(queued).hasSize(1);
        }
    }

    @Test
    void pacesTheConnectionsOfAUserOnlyWhileItsBacklogLasts() {
        var account = competingAccount(UserLimits.DEFAULT);
        account.requests.add(100_000);
        for (int i = 0; i < 100_000; i++) {
            account.recordPacedRequest();
        }
        assertThat(account.readDelayNanos()).isPositive();

        account.requests.add(-99_999);
        assertThat(account.readDelayNanos()).isZero();
    }

    @Test
    void chargesForOpeningWatches() {
        flow = withBurst(Duration.ofMillis(5));

        open(MALLORY).startWatch();

        assertThatThrownBy(open(MALLORY)::admit).hasMessageContaining("share of CPU time");
    }

    @Test
    void chargesCpuTimeOnlyToRequestingUser() throws InterruptedException {
        flow = withBurst(Duration.ofMillis(5));
        open(MALLORY)
                .execute(() -> {
                    var threads = ManagementFactory.getThreadMXBean();
                    long end =
                            threads.getCurrentThreadCpuTime()
                                    + RequestCost.ORDINARY_REQUEST_NANOS
                                    + 20_000_000;
                    while (threads.getCurrentThreadCpuTime() < end) {
                        Thread.onSpinWait();
                    }
                    return true;
                });
        assertThatThrownBy(open(MALLORY)::admit).hasMessageContaining("share of CPU time");
        assertThat(open(ALICE).execute(() -> "served")).isEqualTo("served");
    }

    @Test
    void chargesStoredBytesExceptToAdministrators() throws InterruptedException {
        write(MALLORY, 30 * MIB);
        assertThatThrownBy(() -> write(MALLORY, 1)).isInstanceOf(ThrottledException.class);
        write(UserIdentity.administrator("root"), 30 * MIB);
        write(UserIdentity.administrator("root"), 1);
        for (int i = 0; i < 500; i++) {
            write(ALICE, 8192);
        }
    }

    /**
     * The limit is 16 MiB per user and six times that in total. Light users are exempt from the
     * total.
     */
    @Test
    void boundsBodiesInFlightPerUserAndInTotal() {
        RequestPermit first = open(MALLORY);
        first.reserveInput(16 * MIB);
        assertThatThrownBy(() -> open(MALLORY).reserveInput(1))
                .hasMessageContaining("request bodies");
        for (int i = 0; i < 5; i++) {
            open(new UserIdentity("user-" + i, List.of())).reserveInput(16 * MIB);
        }
        assertThatThrownBy(() -> open(ALICE).reserveInput(MIB))
                .hasMessageContaining("request bodies");
        open(ALICE).reserveInput(10_000);
        first.close();
        open(ALICE).reserveInput(MIB);
    }

    /** Streams are throttled above 8 MiB of unread output, and ordinary requests above 16 MiB. */
    @Test
    void throttlesUserWithTooMuchUnreadOutput() throws InterruptedException {
        RequestPermit watch = open(MALLORY);
        var encoded = new AtomicInteger();
        Supplier<Optional<Integer>> event = () -> Optional.of(encoded.incrementAndGet());
        for (int i = 0; i < 8; i++) {
            watch.encode(event, _ -> MIB);
        }
        assertThatThrownBy(() -> watch.encode(event, _ -> MIB)).hasMessageContaining("unread");
        watch.releaseOutput(MIB);
        assertThat(watch.encode(event, _ -> MIB)).contains(9);
        write(MALLORY, 1);
        watch.reserveOutput(8 * MIB);
        assertThatThrownBy(() -> write(MALLORY, 1)).hasMessageContaining("unread");
    }

    /** Requests beyond 256 are rejected with an error. Beyond 512 they do not even get a permit. */
    @Test
    void boundsOpenRequestsOfEachAnonymousAddress() {
        for (int i = 0; i < 256; i++) {
            open(UserIdentity.ANONYMOUS).admit();
        }
        for (int i = 0; i < 256; i++) {
            assertThatThrownBy(open(UserIdentity.ANONYMOUS)::admit)
                    .hasMessageContaining("open requests");
        }
        assertThat(flow.open(UserIdentity.ANONYMOUS, "192.0.2.1")).isEmpty();
        flow.open(UserIdentity.ANONYMOUS, "192.0.2.2").orElseThrow().admit();
    }

    @Test
    void serializesLargeObjectUpdatesOfOneUser() throws Exception {
        var account = competingAccount(UserLimits.DEFAULT);
        Supplier<RequestPermit> permits =
                () -> new RequestPermit(account, Duration.ZERO, ForkJoinPool.commonPool());
        Supplier<Boolean> updateLargeObject =
                () -> {
                    RequestCost.lockIfLargeObject(() -> MIB);
                    return true;
                };
        CompletableFuture<Boolean> second =
                RequestCost.chargeCpuTime(
                        permits.get(),
                        () -> {
                            assertThat(updateLargeObject.get()).isTrue();
                            var waiting =
                                    CompletableFuture.supplyAsync(() ->
                                            RequestCost.chargeCpuTime(
                                                    permits.get(), updateLargeObject));
                            await().until(account.largeObjectLock::hasQueuedThreads);
                            return waiting;
                        });
        assertThat(second.get(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aUserWhoIsAloneIsNotChargedEvenBesideAnonymousProbes() throws InterruptedException {
        flow = new FlowControl(limits(Duration.ofMillis(5)));
        open(UserIdentity.ANONYMOUS).admit();
        write(MALLORY, 30 * MIB);
        write(MALLORY, 30 * MIB);

        write(ALICE, 1);

        write(MALLORY, 30 * MIB);
        assertThatThrownBy(() -> write(MALLORY, 1)).hasMessageContaining("share of CPU time");
    }

    @Test
    void ordinaryWritesCostNoBudgetWhileUsersCompete() throws InterruptedException {
        flow = withBurst(Duration.ofSeconds(1));
        for (int i = 0; i < 2_000; i++) {
            write(MALLORY, 4_096);
        }
    }

    @Test
    void anonymousClientsTakeNoSeatFromUsers() throws InterruptedException {
        var contention = new Contention(1, () -> 0);
        var anonymous =
                new UserFlowAccount(
                        "anonymous",
                        UserFlowAccount.Kind.ANONYMOUS,
                        UserLimits.DEFAULT,
                        new UserFlowAccount.Totals(),
                        contention);
        for (int i = 0; i < 4; i++) {
            anonymous.takeSeat(System.nanoTime());
            assertThat(contention.takeSeat("alice", System.nanoTime())).isTrue();
        }
    }

    @Test
    void anonymousClientsPayForEveryRequest() {
        flow = new FlowControl(limits(Duration.ofNanos(RequestCost.NANOS_PER_REQUEST / 2)));
        open(UserIdentity.ANONYMOUS).admit();
        assertThatThrownBy(open(UserIdentity.ANONYMOUS)::admit)
                .hasMessageContaining("share of CPU time");
    }

    private static UserFlowAccount competingAccount(UserLimits limits) {
        var contention = new Contention(2, () -> 0);
        contention.recordRequest("alice");
        return new UserFlowAccount(
                "mallory",
                UserFlowAccount.Kind.AUTHENTICATED,
                limits,
                new UserFlowAccount.Totals(),
                contention);
    }

    /** Returns a flow control on which alice has just made a request. */
    private static FlowControl withBurst(Duration burst) {
        var flow = new FlowControl(limits(burst));
        flow.open(ALICE, "192.0.2.1").orElseThrow().close();
        return flow;
    }

    private static UserLimits limits(Duration burst) {
        return new UserLimits(Duration.ofNanos(1000), burst, 2, Duration.ZERO);
    }

    private RequestPermit open(UserIdentity user) {
        return flow.open(user, "192.0.2.1").orElseThrow();
    }

    private void write(UserIdentity user, long bytes) throws InterruptedException {
        try (RequestPermit permit = open(user)) {
            permit.admit();
            permit.execute(() -> {
                RequestCost.chargeWrite(() -> bytes);
                return true;
            });
        }
    }
}
