package dev.portolan.chaos.e2e;

import com.google.common.collect.Streams;

import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Plays random histories of kubectl commands on {@link TwinClusters}, and compares the objects
 * after each.
 */
@EndToEnd
@Tag("long")
class RandomHistoriesIT {
    private static final int STEPS = 10;

    static Stream<Long> seeds() {
        return Streams.stream(Seeds.of(3 * RandomManifests.KINDS.size(), Duration.ZERO));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void theMemberHasWhatOneClusterWouldHave(long seed, LabFederation federation) {
        var manifests = new RandomManifests(new Random(seed * 7919));
        String kind = RandomManifests.KINDS.get(Math.floorMod(seed, RandomManifests.KINDS.size()));
        String object = kind.substring(kind.indexOf(' ') + 1) + "/web";
        var history = new StringBuilder("seed " + seed + "\n");
        try (var twins = TwinClusters.create(federation, kind)) {
            twins.apply(RandomManifests.DEPENDENCIES);
            boolean exists = false;
            for (int step = 0; step < STEPS || !exists; step++) {
                String command =
                        exists
                                ? nextCommand(manifests, kind.startsWith("apps/")).formatted(object)
                                : "apply -f -";
                String input = command.endsWith("-f -") ? manifests.of(kind) : "";
                history.append("$ kubectl ").append(command).append('\n').append(input);
                twins.run(command, input);
                twins.awaitSame(object);
                exists = !command.startsWith("delete");
            }
            if (twins.direct().get(object).has("spec", "replicas")) {
                twins.awaitReady(object);
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(history + e.getMessage(), e);
        }
    }

    private static String nextCommand(RandomManifests manifests, boolean hasRollouts) {
        return hasRollouts && manifests.random().nextInt(4) == 0
                ? manifests.pick(
                        "scale %s --replicas=2",
                        "set env %s B=b", "set resources %s --requests=cpu=1m")
                : manifests.pick(
                        "apply -f -",
                        "apply -f -",
                        "apply --server-side --force-conflicts -f -",
                        "replace -f -",
                        "replace -f -",
                        "replace --force -f -",
                        "delete %s --cascade="
                                + manifests.pick("background", "foreground", "orphan"));
    }
}
