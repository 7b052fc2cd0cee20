package dev.portolan.control.engines;

import dev.portolan.control.engines.embedded.RaftAdmin;
import dev.portolan.control.engines.membership.ClusterViews;
import dev.portolan.control.engines.membership.MembershipDecision;
import dev.portolan.control.engines.membership.MembershipRequest;
import dev.portolan.control.engines.membership.MembershipResponse;
import dev.portolan.control.engines.membership.MembershipRules;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Membership administration for a log engine that supports online changes. Any node accepts a
 * request and forwards it to the leader, which validates it with {@link MembershipRules}.
 */
final class DynamicControlCluster implements ControlCluster {
    private static final Logger LOG = LoggerFactory.getLogger(DynamicControlCluster.class);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private final RaftAdmin log;
    private final Supplier<RevocationList> revocations;
    private final Duration electionTimeout;
    private final Duration changeTimeout;

    /**
     * @param electionTimeout the time without contact after which a node counts as unavailable
     * @param changeTimeout the time allowed for one membership change
     */
    DynamicControlCluster(
            RaftAdmin log,
            Supplier<RevocationList> revocations,
            Duration electionTimeout,
            Duration changeTimeout) {
        this.log = log;
        this.revocations = revocations;
        this.electionTimeout = electionTimeout;
        this.changeTimeout = changeTimeout;
        log.setRequestHandler(request ->
                MembershipResponse.CODEC.encode(
                        handleAsLeader(MembershipRequest.CODEC.decode(request))));
    }

    /**
     * Records a changed address of this node in the membership, if it is the leader and the only
     * node.
     */
    void updateSelfAddress(NodeAddress address) {
        if (MembershipRules.updateSingleNodeAddress(log.status(), address).isPresent()) {
            boolean moved =
                    log.changeMembership(
                            current ->
                                    MembershipRules.updateSingleNodeAddress(current, address)
                                            .orElse(current.membership()),
                            changeTimeout);
            LOG.info(
                    "node={} address={}:{} moved={}",
                    address.node(),
                    address.host(),
                    address.port(),
                    moved);
        }
    }

    @Override
    public String engine() {
        return "embedded";
    }

    @Override
    public View nodes() {
        RaftStatus localStatus = log.status();
        if (localStatus.role() == RaftStatus.Role.LEADER) {
            return ClusterViews.of(localStatus);
        }
        return sendToLeader(new MembershipRequest.ListNodes(), electionTimeout).orElse(null)
                        instanceof MembershipResponse.NodeList viewResponse
                ? viewResponse.view()
                : ClusterViews.of(localStatus);
    }

    @Override
    public Outcome add(NodeAddress node) {
        if (revocations.get().find(RevocationList.Subject.node(node.node().value())).isPresent()) {
            return new Refused(
                    Refused.Reason.UNSAFE,
                    "node "
                            + node.node()
                            + " is revoked: choose another name, or run `portolan revoke node"
                            + " --undo "
                            + node.node()
                            + "`");
        }
        return submitChange(new MembershipRequest.Add(node));
    }

    @Override
    public Outcome remove(NodeName node, boolean force) {
        return submitChange(new MembershipRequest.Remove(node, force));
    }

    @Override
    public Outcome transferLeadership(Optional<NodeName> target) {
        return submitChange(new MembershipRequest.Transfer(target));
    }

    /**
     * Sends a change to the leader. Retries until the timeout while there is no leader or the
     * leader is busy.
     */
    private Outcome submitChange(MembershipRequest change) {
        long deadlineNanos = System.nanoTime() + changeTimeout.toNanos();
        Optional<Outcome> lastRefusal = Optional.empty();
        boolean mayHaveApplied = false;
        while (System.nanoTime() - deadlineNanos < 0) {
            Optional<MembershipResponse> response =
                    log.status().role() == RaftStatus.Role.LEADER
                            ? Optional.of(handleAsLeader(change))
                            : sendToLeader(change, changeTimeout);
            if (response.orElse(null) instanceof MembershipResponse.ChangeResult completed) {
                if (mayHaveApplied && isAlreadyApplied(change, completed.outcome())) {
                    return new Done(change.target().orElseThrow());
                }
                if (!(completed.outcome() instanceof Refused refused)
                        || refused.reason() != Refused.Reason.BUSY) {
                    return completed.outcome();
                }
                lastRefusal = Optional.of(completed.outcome());
            }
            mayHaveApplied |= response.isEmpty();
            sleepBeforeRetry();
        }
        return lastRefusal.orElseThrow(() ->
                new StoreException(
                        Reason.AMBIGUOUS,
                        "the control cluster has no leader that this node can reach"));
    }

    /**
     * Returns true if the refusal of a retry shows that an earlier attempt, whose response was
     * lost, succeeded.
     */
    private static boolean isAlreadyApplied(MembershipRequest change, Outcome outcome) {
        return outcome instanceof Refused refused
                && ((change instanceof MembershipRequest.Add
                                && refused.reason() == Refused.Reason.EXISTS)
                        || (change instanceof MembershipRequest.Remove
                                && refused.reason() == Refused.Reason.UNKNOWN));
    }

    /**
     * Returns the leader's response, or empty if none arrived. The request may have taken effect in
     * either case.
     */
    private Optional<MembershipResponse> sendToLeader(MembershipRequest request, Duration timeout) {
        return log.forwardToLeader(MembershipRequest.CODEC.encode(request), timeout)
                .map(MembershipResponse.CODEC::decode);
    }

    private MembershipResponse handleAsLeader(MembershipRequest request) {
        RaftStatus status = log.status();
        if (status.role() != RaftStatus.Role.LEADER) {
            return new MembershipResponse.NotLeader();
        }
        return switch (request) {
            case MembershipRequest.ListNodes viewRequest ->
                    new MembershipResponse.NodeList(ClusterViews.of(status));
            case MembershipRequest.Add add ->
                    changeMembership(
                            add.node().node(), current -> MembershipRules.add(current, add.node()));
            case MembershipRequest.Remove remove -> remove(remove, status);
            case MembershipRequest.Transfer transfer -> transfer(status, transfer.to());
        };
    }

    private MembershipResponse remove(MembershipRequest.Remove remove, RaftStatus status) {
        Function<RaftStatus, MembershipDecision<RaftMembership>> rule =
                current ->
                        MembershipRules.remove(
                                current, remove.node(), remove.force(), electionTimeout);
        if (status.self().value().equals(remove.node().value())
                && rule.apply(status) instanceof MembershipDecision.Allowed<RaftMembership>) {
            // A leader does not remove itself. It transfers leadership, and the retry reaches its
            // successor.
            MembershipResponse transferResponse = transfer(status, Optional.empty());
            return transferResponse instanceof MembershipResponse.ChangeResult completed
                            && completed.outcome() instanceof Done
                    ? new MembershipResponse.NotLeader()
                    : transferResponse;
        }
        return changeMembership(remove.node(), rule);
    }

    private MembershipResponse changeMembership(
            NodeName node, Function<RaftStatus, MembershipDecision<RaftMembership>> rule) {
        try {
            boolean changed =
                    log.changeMembership(
                            current ->
                                    switch (rule.apply(current)) {
                                        case MembershipDecision.Allowed<RaftMembership> allowed ->
                                                allowed.value();
                                        case MembershipDecision.Denied<RaftMembership> denied ->
                                                throw new DeniedException(denied.refusal());
                                    },
                            changeTimeout);
            if (!changed) {
                return new MembershipResponse.NotLeader();
            }
            LOG.info("nodes=changed node={} members={}", node, log.status().membership());
            return new MembershipResponse.ChangeResult(new Done(node));
        } catch (DeniedException e) {
            return new MembershipResponse.ChangeResult(e.refusal);
        }
    }

    private MembershipResponse transfer(RaftStatus status, Optional<NodeName> target) {
        return switch (MembershipRules.chooseTransferee(status, target, electionTimeout)) {
            case MembershipDecision.Denied<NodeName> denied ->
                    new MembershipResponse.ChangeResult(denied.refusal());
            case MembershipDecision.Allowed<NodeName> allowed -> {
                NodeName successor = allowed.value();
                yield successor.equals(status.self()) || transferAndAwait(successor)
                        ? new MembershipResponse.ChangeResult(new Done(successor))
                        : new MembershipResponse.NotLeader();
            }
        };
    }

    /**
     * Transfers leadership, and returns true if the successor leads within two election timeouts.
     */
    private boolean transferAndAwait(NodeName successor) {
        long deadlineNanos = System.nanoTime() + electionTimeout.multipliedBy(2).toNanos();
        if (!log.transferLeadership(successor)) {
            return false;
        }
        while (System.nanoTime() - deadlineNanos < 0) {
            if (log.status().leader().equals(Optional.of(successor))) {
                LOG.info("leader={} cause=\"leadership transferred\"", successor);
                return true;
            }
            sleepBeforeRetry();
        }
        return false;
    }

    private static void sleepBeforeRetry() {
        try {
            Thread.sleep(RETRY_DELAY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.AMBIGUOUS, "interrupted during a membership change", e);
        }
    }

    /** Passes a refusal from the Raft thread to the caller. */
    private static final class DeniedException extends RuntimeException {
        private final transient Refused refusal;

        DeniedException(Refused refusal) {
            super(refusal.message());
            this.refusal = refusal;
        }
    }
}
