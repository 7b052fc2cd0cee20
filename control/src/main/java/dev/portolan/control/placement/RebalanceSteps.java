package dev.portolan.control.placement;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.Move;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.Rebalance;
import dev.portolan.model.rebalance.Rebalance.Phase;
import dev.portolan.model.rebalance.Rebalance.Status;
import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Computes the next transition of a {@link Rebalance}. Moves happen in waves, and each wave waits until the previous one is ready. All progress is in the object's status, so a new leader resumes where the previous one stopped. Pure.
 */
final class RebalanceSteps {
    /**
 * The rebalance stops if moved workloads are not ready within this time.
 */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private RebalanceSteps() {}

    /**
 * A status to write, and the moves to commit after that write succeeds.
 */
    record Next(List<Move> moves, Status status) {}

    /**
 * Returns the next transition, or empty if there is nothing to do yet.
 * @param placements looks up a placement by "namespace/name"
 * @param advice proposes moves; called only when a wave is due
 */
    static Optional<Next> of(
            Rebalance rebalance,
            Function<String, Optional<Placement>> placements,
            Function<Budget, Proposal> advice,
            Instant now) {
        Status status = rebalance.status();
        return switch (status.phase()) {
            case Pending -> Optional.of(wave(rebalance.spec(), Status.NEW, advice, now));
            case Running -> {
                List<String> open =
                        status.moving().stream()
                                .filter(name ->
                                        placements
                                                .apply(name)
                                                .filter(placement -> !isInPlace(placement))
                                                .isPresent())
                                .toList();
                if (open.isEmpty()) {
                    yield Optional.of(wave(rebalance.spec(), status, advice, now));
                }
                yield now.isBefore(status.since().plus(PATIENCE))
                        ? Optional.empty()
                        : Optional.of(
                                end(
                                        status,
                                        Phase.Stopped,
                                        "moved workloads are not ready after " + PATIENCE.toMinutes() + " minutes: " + String.join(", ", open),
                                        now));
            }
            case Done, Stopped ->
                    rebalance
                            .spec()
                            .every()
                            .filter(pause -> !now.isBefore(status.since().plus(pause)))
                            .map(pause -> wave(rebalance.spec(), Status.NEW, advice, now));
        };
    }

    private static Next wave(
            Rebalance.Spec spec, Status status, Function<Budget, Proposal> advice, Instant now) {
        if (status.waves() >= spec.waves()) {
            return end(status, Phase.Done, "reached the limit of spec.waves", now);
        }
        // Plan all remaining waves, because the first may pay off only through later ones.
        List<List<Move>> waves =
                advice.apply(new Budget(spec.replicas(), spec.waves() - status.waves())).waves();
        if (waves.isEmpty()) {
            return end(status, Phase.Done, "no move is worth what it costs", now);
        }
        List<Move> moves = waves.getFirst();
        double gain = moves.stream().mapToDouble(move -> move.gain().cost()).sum();
        int replicas = moves.stream().mapToInt(Move::replicas).sum();
        return new Next(
                moves,
                new Status(
                        Phase.Running,
                        status.waves() + 1,
                        status.moved() + replicas,
                        status.gain() + Math.round(gain),
                        moves.stream()
                                .map(move -> name(Placement.key(move.workload())))
                                .distinct()
                                .toList(),
                        now,
                        "moves " + replicas + " replicas"));
    }

    private static String name(ResourceKey placement) {
        return placement.namespace() + "/" + placement.name();
    }

    private static Next end(Status status, Phase phase, String message, Instant now) {
        return new Next(
                List.of(),
                new Status(
                        phase,
                        status.waves(),
                        status.moved(),
                        status.gain(),
                        List.of(),
                        now,
                        message));
    }

    private static boolean isInPlace(Placement placement) {
        Map<Object, Integer> ready =
                placement.status().clusters().stream()
                        .collect(
                                Collectors.toMap(
                                        Placement.ClusterStatus::cluster,
                                        Placement.ClusterStatus::ready));
        return placement.spec().clusters().stream()
                .allMatch((ClusterReplicas share) ->
                        ready.getOrDefault(share.cluster(), 0) >= share.replicas());
    }
}
