package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;

import dev.portolan.model.policy.ReplicaRule;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Rounds of simultaneous updates and scaling, of workloads that compete for nearly all GPUs. No
 * workload may have fewer ready pods than its strategy allows, and every good update must end.
 */
final class UpdateHistory {
    private static final int APPS = 4;
    private static final int ROUNDS = 4;

    private final OneClusterOracle oracle;
    private final Random random;
    private final List<String> log = new ArrayList<>();

    UpdateHistory(OneClusterOracle oracle, long seed) {
        this.oracle = oracle;
        random = new Random(seed * 7919);
    }

    void play() {
        List<App> apps =
                IntStream.range(0, APPS).mapToObj(index -> randomApp("app" + index)).toList();
        List<List<Integer>> nodes =
                randomNodes(
                        apps.stream().mapToInt(app -> app.replicas() * app.gpus()).sum()
                                + random.nextInt(3));
        ReplicaRule.Division division =
                oneOf(List.of(ReplicaRule.Division.Even, ReplicaRule.Division.Capacity));
        log.add(division + " on the GPUs " + nodes);
        oracle.reset(nodes);
        oracle.divide(division);
        try {
            settle(apps);
            for (int round = 1; round <= ROUNDS; round++) {
                apps = playRound(apps, round);
            }
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + String.join("\n", log), e);
        }
    }

    private List<App> playRound(List<App> before, int round) {
        List<App> after = before.stream().map(app -> edit(app, round)).toList();
        oracle.startRound();
        settle(after);
        for (int index = 0; index < APPS; index++) {
            App app = after.get(index);
            int floor = Math.min(before.get(index).minReady(), app.minReady());
            oracle.check(side ->
                    assertThat(side.pods().fewestReady(app.name()))
                            .as(() ->
                                    "the fewest ready pods of "
                                            + app.name()
                                            + oracle.describePlacements())
                            .isGreaterThanOrEqualTo(floor));
        }
        return after;
    }

    private void settle(List<App> apps) {
        log.add(apps.toString());
        apps.forEach(app -> oracle.apply(app.manifest()));
        oracle.eventually(side ->
                apps.stream()
                        .filter(app -> !app.isBroken())
                        .forEach(app -> app.assertRolledOut(side)));
        if (apps.stream().anyMatch(App::isBroken)) {
            oracle.awaitStandstill();
        }
    }

    private App randomApp(String name) {
        int replicas = random.nextInt(2, 8);
        String maxUnavailable = oneOf(List.of("0", "1", "2", "25%", "50%"));
        String maxSurge = maxUnavailable.equals("0") ? "1" : oneOf(List.of("0", "1", "3", "25%"));
        App app =
                random.nextInt(4) == 0
                        ? App.statefulSet(name, replicas)
                        : App.deployment(name, replicas, maxUnavailable, maxSurge);
        // Without a spare GPU, an update that may stop no pod ends on neither side.
        return app.minReady() < replicas && random.nextBoolean() ? app.withGpus(1, "") : app;
    }

    private List<List<Integer>> randomNodes(int gpus) {
        int[] nodes = new int[2 * OneClusterOracle.MEMBERS.size()];
        random.ints(gpus, 0, nodes.length).forEach(node -> nodes[node]++);
        return Lists.partition(Ints.asList(nodes), 2);
    }

    /**
     * A broken StatefulSet needs a person, and further or broken pods could keep the GPUs of
     * another workload.
     */
    private App edit(App app, int round) {
        App updated = app.withImage("app:" + round);
        if (app.isBroken() || app.gpus() > 0) {
            return updated;
        }
        return switch (random.nextInt(4)) {
            case 0 -> app.isDeployment() ? app.withImage(StandInKubelet.BROKEN + ":" + round) : app;
            case 1 -> app.withReplicas(random.nextInt(2, 8));
            case 2 -> updated.withReplicas(random.nextInt(2, 8));
            default -> updated;
        };
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
