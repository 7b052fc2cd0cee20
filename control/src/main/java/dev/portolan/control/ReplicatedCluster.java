package dev.portolan.control;

import dev.portolan.control.log.Steering;
import dev.portolan.control.membership.Answer;
import dev.portolan.control.membership.ClusterViews;
import dev.portolan.control.membership.MembershipRules;
import dev.portolan.control.membership.Question;
import dev.portolan.control.membership.Ruling;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Status;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Membership administration for a log engine that supports online changes. Any node accepts a request and forwards it to the leader, which validates it with {@link MembershipRules}.
 */
final class ReplicatedCluster implements ControlCluster {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedCluster.class);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Steering log;
    private final Duration silence;
    private final Duration patience;

    /**
 * @param silence the time without contact after which a node counts as unavailable
 * @param patience the time allowed for one membership change
 */
    ReplicatedCluster(Steering log, Duration silence, Duration patience) {
        this.log = log;
        this.silence = silence;
        this.patience = patience;
        log.answer(question -> Answer.CODEC.encode(answer(Question.CODEC.decode(question))));
    }

    /**
 * Records a changed address of this node in the membership, if it is the leader and the only node.
 */
    void moveTo(NodeAddress own) {
        if (MembershipRules.atOwnAddress(log.status(), own).isPresent()) {
            boolean moved =
                    log.change(
                            now -> MembershipRules.atOwnAddress(now, own).orElse(now.members()),
                            patience);
            LOG.info("node={} address={}:{} moved={}", own.node(), own.host(), own.port(), moved);
        }
    }

    @Override
    public View nodes() {
        Status own = log.status();
        if (own.role() == Status.Role.LEADER) {
            return ClusterViews.of(own);
        }
        return ask(new Question.Look(), silence).orElse(null) instanceof Answer.Seen seen
                ? seen.view()
                : ClusterViews.of(own);
    }

    @Override
    public Outcome add(NodeAddress node) {
        return carryOut(new Question.Add(node));
    }

    @Override
    public Outcome remove(NodeName node, boolean force) {
        return carryOut(new Question.Remove(node, force));
    }

    @Override
    public Outcome transfer(Optional<NodeName> to) {
        return carryOut(new Question.Transfer(to));
    }

    /**
 * Sends a change to the leader. Retries until the timeout while there is no leader or the leader is busy.
 */
    private Outcome carryOut(Question change) {
        long end = System.nanoTime() + patience.toNanos();
        Optional<Outcome> last = Optional.empty();
        boolean inDoubt = false;
        while (System.nanoTime() < end) {
            Optional<Answer> answer =
                    log.status().role() == Status.Role.LEADER
                            ? Optional.of(answer(change))
                            : ask(change, patience);
            if (answer.orElse(null) instanceof Answer.Became became) {
                if (inDoubt && isDoneAlready(change, became.outcome())) {
                    return new Done(change.about().orElseThrow());
                }
                if (!(became.outcome() instanceof Refused refused)
                        || refused.reason() != Refused.Reason.BUSY) {
                    return became.outcome();
                }
                last = Optional.of(became.outcome());
            }
            inDoubt |= answer.isEmpty();
            pause();
        }
        return last.orElseThrow(() ->
                new StoreException(
                        Reason.AMBIGUOUS,
                        "the control cluster has no leader that this node can reach"));
    }

    /**
 * Returns true if the refusal of a retry shows that an earlier attempt, whose response was lost, succeeded.
 */
    private static boolean isDoneAlready(Question change, Outcome outcome) {
        return outcome instanceof Refused refused
                && ((change instanceof Question.Add && refused.reason() == Refused.Reason.EXISTS)
                        || (change instanceof Question.Remove
                                && refused.reason() == Refused.Reason.UNKNOWN));
    }

    /**
 * Returns the leader's response, or empty if none arrived. The request may have taken effect in either case.
 */
    private Optional<Answer> ask(Question question, Duration wait) {
        return log.askLeader(Question.CODEC.encode(question), wait).map(Answer.CODEC::decode);
    }

    private Answer answer(Question question) {
        Status status = log.status();
        if (status.role() != Status.Role.LEADER) {
            return new Answer.NotLeading();
        }
        return switch (question) {
            case Question.Look look -> new Answer.Seen(ClusterViews.of(status));
            case Question.Add add ->
                    change(add.node().node(), now -> MembershipRules.add(now, add.node()));
            case Question.Remove remove -> remove(remove, status);
            case Question.Transfer transfer -> transfer(status, transfer.to());
        };
    }

    private Answer remove(Question.Remove remove, Status status) {
        Function<Status, Ruling<Members>> rule =
                now -> MembershipRules.remove(now, remove.node(), remove.force(), silence);
        if (status.self().value().equals(remove.node().value())
                && rule.apply(status) instanceof Ruling.Granted<Members>) {
            // A leader does not remove itself. It transfers leadership, and the retry reaches its
            // successor.
            Answer handedOver = transfer(status, Optional.empty());
            return handedOver instanceof Answer.Became became && became.outcome() instanceof Done
                    ? new Answer.NotLeading()
                    : handedOver;
        }
        return change(remove.node(), rule);
    }

    private Answer change(NodeName node, Function<Status, Ruling<Members>> rule) {
        try {
            boolean changed =
                    log.change(
                            now ->
                                    switch (rule.apply(now)) {
                                        case Ruling.Granted<Members> granted -> granted.next();
                                        case Ruling.Denied<Members> denied ->
                                                throw new DeniedException(denied.refusal());
                                    },
                            patience);
            if (!changed) {
                return new Answer.NotLeading();
            }
            LOG.info("nodes=changed node={} members={}", node, log.status().members());
            return new Answer.Became(new Done(node));
        } catch (DeniedException e) {
            return new Answer.Became(e.refusal);
        }
    }

    private Answer transfer(Status status, Optional<NodeName> to) {
        return switch (MembershipRules.successor(status, to, silence)) {
            case Ruling.Denied<NodeName> denied -> new Answer.Became(denied.refusal());
            case Ruling.Granted<NodeName> granted -> {
                NodeName next = granted.next();
                yield next.equals(status.self()) || handOver(next)
                        ? new Answer.Became(new Done(next))
                        : new Answer.NotLeading();
            }
        };
    }

    /**
 * Transfers leadership, and returns true if the successor leads within two election timeouts.
 */
    private boolean handOver(NodeName next) {
        long end = System.nanoTime() + silence.multipliedBy(2).toNanos();
        if (!log.handOver(next)) {
            return false;
        }
        while (System.nanoTime() < end) {
            if (log.status().leader().equals(Optional.of(next))) {
                LOG.info("leader={} cause=\"leadership transferred\"", next);
                return true;
            }
            pause();
        }
        return false;
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.AMBIGUOUS, "interrupted during a membership change", e);
        }
    }

    /**
 * Passes a refusal from the Raft thread to the caller.
 */
    private static final class DeniedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final transient Refused refusal;

        DeniedException(Refused refusal) {
            super(refusal.why());
            this.refusal = refusal;
        }
    }
}
