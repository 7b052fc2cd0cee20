package dev.portolan.propagation.rollout;

import dev.portolan.model.rollout.MemberProgress;
import dev.portolan.model.rollout.MemberProgress.Baseline;
import dev.portolan.model.rollout.MemberProgress.State;

import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides the state of a member that has the target version, while its wave runs. Pure. */
final class MemberJudge {
    private MemberJudge() {}

    static MemberProgress next(
            MemberProgress member, MemberObservation seen, Instant waveStart, RolloutInput input) {
        if (seen.version() != member.version()) {
            return member;
        }
        Instant now = input.now();
        return switch (seen.verdict()) {
            case UNOBSERVED -> member;
            // An outage restarts containers, so the count begins anew once the member is healthy.
            case BLOCKED -> member.enter(State.Blocked, seen.message(), now).withoutBaseline();
            case BROKEN -> member.enter(State.Failed, seen.message(), now);
            case OUTDATED -> notHealthy(member, seen, input);
            // The deadline counts from the start of the wave, so neither a good value nor a gap
            // extends it.
            case REJECTED ->
                    now.isBefore(waveStart.plus(input.rule().deadline()))
                            ? withCurrentPods(member, seen, input)
                            : member.enter(State.Failed, seen.message(), now);
            case UNHEALTHY, UNMEASURED, HEALTHY -> withCurrentPods(member, seen, input);
        };
    }

    /** Returns the time at which the member fails unless it becomes healthy. */
    static Optional<Instant> deadline(MemberProgress member, RolloutInput input) {
        return member.state() == State.Updating || member.state() == State.Scaling
                ? Stream.concat(member.since().stream(), Stream.of(input.watchedSince()))
                        .max(Comparator.naturalOrder())
                        .map(start -> start.plus(input.rule().deadline()))
                : Optional.empty();
    }

    private static MemberProgress withCurrentPods(
            MemberProgress member, MemberObservation seen, RolloutInput input) {
        // The baseline falls when old pods are replaced, and never rises.
        int before =
                Math.min(
                        seen.restarts(),
                        member.baseline().map(Baseline::restarts).orElse(seen.restarts()));
        int restarts = seen.restarts() - before;
        if (restarts > input.rule().maxRestarts()) {
            return member.enter(
                    State.Failed,
                    "containers have restarted " + (restarts == 1 ? "once" : restarts + " times"),
                    input.now());
        }
        if (seen.verdict() != MemberObservation.Verdict.UNHEALTHY) {
            // An outage of the monitoring says nothing about the version, so it only blocks.
            State state =
                    switch (seen.verdict()) {
                        case HEALTHY -> State.Healthy;
                        case REJECTED -> State.Updating;
                        default -> State.Blocked;
                    };
            return member.enter(state, seen.message(), input.now())
                    .withBaseline(new Baseline(before, seen.replicas()));
        }
        return notHealthy(
                member.baseline()
                        .map(counts -> member.withBaseline(new Baseline(before, counts.replicas())))
                        .orElse(member),
                seen,
                input);
    }

    private static MemberProgress notHealthy(
            MemberProgress member, MemberObservation seen, RolloutInput input) {
        boolean wasScaled =
                member.state() == State.Healthy
                        && member.baseline()
                                .filter(counts -> counts.replicas() != seen.replicas())
                                .isPresent();
        State state = wasScaled || member.state() == State.Scaling ? State.Scaling : State.Updating;
        MemberProgress next = member.enter(state, seen.message(), input.now());
        return deadline(next, input).filter(end -> !input.now().isBefore(end)).isPresent()
                ? next.enter(
                        State.Failed,
                        "not healthy within %s: %s"
                                .formatted(input.rule().progressDeadline(), seen.message()),
                        input.now())
                : next;
    }
}
