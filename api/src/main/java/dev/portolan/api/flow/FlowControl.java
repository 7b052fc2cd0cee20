package dev.portolan.api.flow;

import dev.portolan.api.security.UserIdentity;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Per-user flow control. Requests queue for the seats of {@link Contention}. While users compete,
 * what a request costs beyond an ordinary one is taken from its user's CPU budget. A user who
 * exceeds a limit is first delayed and then rejected. Members of {@code system:masters} have no CPU
 * limit and larger buffers. One instance serves all ports of a node. Thread-safe.
 */
public final class FlowControl {
    private static final int MIN_SWEEP_THRESHOLD = 1024;

    private final UserLimits limits;
    private final UserFlowAccount.Totals totals = new UserFlowAccount.Totals();
    private final UserFlowAccount.Totals anonymousTotals = new UserFlowAccount.Totals();
    private final UserFlowAccount administrators;
    private final Contention contention =
            new Contention(Runtime.getRuntime().availableProcessors(), System::nanoTime);

    /**
     * Platform threads, because the kernel preempts them and measures their CPU time. Two busy
     * virtual threads would stop all others on two cores. Idle threads end by themselves.
     */
    private final ExecutorService executor =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("api-user-", 0).factory());

    // guarded by this
    private final Map<String, UserFlowAccount> accounts = new HashMap<>();
    private int sweepThreshold = MIN_SWEEP_THRESHOLD;

    public FlowControl(UserLimits limits) {
        this.limits = limits;
        administrators =
                new UserFlowAccount(
                        UserIdentity.ADMINISTRATORS,
                        UserFlowAccount.Kind.ADMINISTRATOR,
                        limits,
                        new UserFlowAccount.Totals(),
                        contention);
    }

    /**
     * Registers a request. Never blocks.
     *
     * @param caller the authenticated identity, before impersonation
     * @param address the client's IP address; each anonymous address counts as a separate user, so
     *     that a flood does not fail health probes
     * @return a permit, or empty if the caller is at the hard limit of open requests, where even an
     *     error response costs too much
     */
    public synchronized Optional<RequestPermit> open(UserIdentity caller, String address) {
        UserFlowAccount account = accountFor(caller, address);
        account.recordRequest();
        return account.requests.tryAdd(1)
                ? Optional.of(new RequestPermit(account, limits.maxWait(), executor))
                : Optional.empty();
    }

    private UserFlowAccount accountFor(UserIdentity caller, String address) {
        if (caller.groups().contains(UserIdentity.ADMINISTRATORS)) {
            return administrators;
        }
        if (accounts.size() >= sweepThreshold) {
            accounts.values().removeIf(UserFlowAccount::isIdle);
            sweepThreshold = Math.max(MIN_SWEEP_THRESHOLD, 2 * accounts.size());
        }
        boolean anonymous = caller.equals(UserIdentity.ANONYMOUS);
        return accounts.computeIfAbsent(
                anonymous ? caller.user() + " at " + address : caller.limitedAs(),
                name ->
                        new UserFlowAccount(
                                name,
                                anonymous
                                        ? UserFlowAccount.Kind.ANONYMOUS
                                        : UserFlowAccount.Kind.AUTHENTICATED,
                                limits,
                                anonymous ? anonymousTotals : totals,
                                contention));
    }
}
