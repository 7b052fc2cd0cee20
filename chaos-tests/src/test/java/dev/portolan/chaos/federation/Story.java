package dev.portolan.chaos.federation;

import com.google.common.base.Throwables;
import com.google.common.collect.Streams;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The acts that were played on a new federation, and their outcome. */
record Story(long seed, List<Act> acts, Optional<Violation> violation, long digest) {
    private static final int RANDOM_ACTS = 50;

    /** Plays random acts until an invariant breaks. */
    static Story random(long seed, Path directory) {
        return run(
                seed,
                directory,
                federation -> {
                    var random = new RandomActs(seed, federation);
                    List<Act> opening =
                            List.of(
                                    new Act.Apply("orders"),
                                    new Act.Apply("web"),
                                    new Act.Apply("cache"),
                                    new Act.Apply("queue"),
                                    new Act.Wait(125),
                                    new Act.BackUp());
                    return Streams.concat(
                            random.opening(),
                            opening.stream(),
                            // In a third of the stories, the first backup lacks some volumes.
                            Stream.of(Act.scale("queue", 6)).filter(_ -> seed % 3 == 0),
                            IntStream.range(0, 2 * RANDOM_ACTS)
                                    .mapToObj(index ->
                                            index % 2 == 0 ? random.next() : random.nextWait()));
                });
    }

    static Story of(long seed, Path directory, List<Act> acts) {
        return run(seed, directory, _ -> acts.stream());
    }

    /** Plays acts with many workloads that compete for capacity, and checks where they end up. */
    static Story ofPlacement(long seed, Path directory, List<Act> acts) {
        return run(
                seed,
                directory,
                _ -> acts.stream(),
                (federation, _) -> PlacementConvergence.check(federation));
    }

    private static Story run(
            long seed, Path directory, Function<VirtualFederation, Stream<Act>> acts) {
        return run(
                seed,
                directory,
                acts,
                (federation, played) -> new Convergence(federation).check(played));
    }

    private static Story run(
            long seed,
            Path directory,
            Function<VirtualFederation, Stream<Act>> acts,
            BiConsumer<VirtualFederation, List<Act>> ending) {
        var federation = new VirtualFederation(seed, directory);
        if (seed % 4 == 0) {
            // A new leader writes to large members before it knows their pods.
            var seconds = new SplittableRandom(seed);
            federation.members.forEach(
                    member -> member.podListTime = Duration.ofSeconds(seconds.nextInt(15)));
        }
        List<Act> played = new ArrayList<>();
        try {
            acts.apply(federation)
                    .forEachOrdered(act -> {
                        played.add(act);
                        federation.play(act);
                    });
            ending.accept(federation, played);
            return new Story(seed, played, Optional.empty(), federation.trace.digest());
        } catch (Violation violation) {
            return new Story(seed, played, Optional.of(violation), federation.trace.digest());
        } catch (RuntimeException e) {
            var crash =
                    new Violation(
                            Violation.Invariant.NO_INTERNAL_ERROR,
                            Throwables.getStackTraceAsString(e));
            return new Story(seed, played, Optional.of(crash), federation.trace.digest());
        }
    }

    /**
     * Returns a shorter story that breaks the same invariant. It drops ever smaller runs of acts,
     * as in delta debugging.
     */
    Story shrink(Function<List<Act>, Story> replay) {
        Violation.Invariant broken = violation.orElseThrow().invariant;
        Story shortest = this;
        for (int length = Integer.highestOneBit(acts.size() / 2); length > 0; length /= 2) {
            for (int end = shortest.acts.size();
                    end > 0;
                    end = Math.min(end - length, shortest.acts.size())) {
                List<Act> fewer = new ArrayList<>(shortest.acts);
                fewer.subList(Math.max(0, end - length), end).clear();
                Story candidate = replay.apply(fewer);
                if (candidate.violation.filter(found -> found.invariant == broken).isPresent()) {
                    shortest = candidate;
                }
            }
        }
        return shortest;
    }

    String summary() {
        return "seed %d, digest %016x: %s"
                .formatted(seed, digest, violation.map(Violation::getMessage).orElse("ok"));
    }

    @Override
    public String toString() {
        return summary() + acts.stream().map(act -> "\n  " + act).collect(Collectors.joining());
    }
}
