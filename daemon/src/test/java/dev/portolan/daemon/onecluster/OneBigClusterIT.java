package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Tests that divided workloads behave as on one cluster that has all the nodes. Every assertion is
 * made of both. {@code -Dportolan.seeds=300} plays 300 histories.
 */
@Tag("long")
@Timeout(600)
class OneBigClusterIT {
    private static final List<List<Integer>> ONE_NODE_EACH =
            List.of(List.of(0), List.of(0), List.of(0));

    @TempDir private static Path directory;
    @AutoClose private static OneClusterOracle oracle;

    @BeforeAll
    static void start() throws Exception {
        oracle = new OneClusterOracle(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void aBadVersionStopsOnlyOneReplicaOfThree(String maxSurge) {
        App web = App.deployment("web", 3, "1", maxSurge);
        startWith(ONE_NODE_EACH, web);

        oracle.apply(web.withImage(StandInKubelet.BROKEN).manifest());
        oracle.awaitStandstill();
        rollOut(web.withImage("app:2"));

        oracle.check(side -> assertThat(side.pods().fewestReady("web")).isEqualTo(2));
    }

    @Test
    void aStatefulSetRestartsOnePodAtATimeFromTheHighestOrdinal() {
        App db = App.statefulSet("db", 5);
        startWith(ONE_NODE_EACH, db);

        rollOut(db.withImage("app:2"));

        oracle.check(side -> {
            assertThat(side.pods().stopped("db"))
                    .containsExactly("db-4", "db-3", "db-2", "db-1", "db-0");
            assertThat(side.pods().fewestReady("db")).isEqualTo(4);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 2})
    void theUpdateOfAFullMemberEnds(int gpusOfBeta) {
        App web = App.deployment("web", 4, "25%", "25%").withGpus(1, "");
        startWith(List.of(List.of(2), List.of(gpusOfBeta), List.of(0)), web);

        rollOut(web.withImage("app:2"));

        oracle.check(side -> assertThat(side.pods().fewestReady("web")).isEqualTo(3));
    }

    @Test
    void aHighPriorityPreemptsWhenAllGpusAreBusy() {
        oracle.install(
                """
                apiVersion: scheduling.k8s.io/v1
                kind: PriorityClass
                metadata: {name: urgent}
                value: 1000
                """);
        startWith(
                List.of(List.of(0), List.of(0), List.of(2, 2)),
                App.deployment("low", 4, "1", "0").withGpus(1, ""));

        rollOut(App.deployment("high", 1, "1", "0").withGpus(2, "urgent"));

        oracle.eventually(side -> assertThat(side.pods().ready("low")).isEqualTo(2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomUpdatesEndAndKeepEnoughPodsReady(long seed) {
        new UpdateHistory(oracle, seed).play();
    }

    static Seeds seeds() {
        return Seeds.of(10, Duration.ZERO);
    }

    private static void startWith(List<List<Integer>> gpus, App app) {
        oracle.reset(gpus);
        oracle.divide(ReplicaRule.Division.Even);
        rollOut(app);
        oracle.startRound();
    }

    private static void rollOut(App app) {
        oracle.apply(app.manifest());
        oracle.eventually(app::assertRolledOut);
    }
}
