package dev.portolan.daemon.onecluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.io.Resources;

import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.simulation.GitCommit;
import dev.portolan.model.simulation.Seeds;
import dev.portolan.model.simulation.TsvFile;

import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;

import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Tests that divided workloads behave as on one cluster that has all the nodes. Assertions are made
 * of both, unless they concern members. {@code -Dportolan.seeds=N} plays N histories of each kind.
 * {@code -Dportolan.results=FILE} records them, and skips those that have passed.
 */
@Tag("long")
@Timeout(600)
class OneBigClusterIT {
    private static final List<List<Integer>> ONE_NODE_EACH =
            List.of(List.of(0), List.of(0), List.of(0));
    private static final String LARGE_DEVICE =
            "resourceClaims: [{name: gpu, resourceClaimTemplateName: large}],";

    @TempDir private static Path directory;
    @AutoClose private static OneClusterOracle oracle;
    private static String commit;

    @BeforeAll
    static void start() throws Exception {
        commit = GitCommit.describe();
        oracle = new OneClusterOracle(directory);
        oracle.addPriorityClass("urgent");
        oracle.clusters()
                .subList(0, 3)
                .forEach(cluster ->
                        cluster.apply(
                                "apiVersion: v1\n"
                                        + "kind: ServiceAccount\n"
                                        + "metadata: {name: local, namespace: default}"));
        oracle.addDevices("alpha", "16Gi");
        oracle.addDevices("beta", "80Gi");
        oracle.addDevices("gamma", "40Gi");
        String template =
                """
                apiVersion: resource.k8s.io/v1
                kind: ResourceClaimTemplate
                metadata: {name: large, namespace: default}
                spec: {spec: {devices: {requests: [{name: gpu, exactly: {deviceClassName: gpu, selectors: [
                  {cel: {expression: "device.capacity['gpu.example.com'].memory.compareTo(quantity('40Gi')) >= 0"}}]}}]}}}
                """;
        oracle.apply(template);
        oracle.clusters().forEach(cluster -> cluster.apply(template.replace("large", App.PROBE)));
        oracle.installInClusters(
                Resources.toString(
                        Resources.getResource(OneBigClusterIT.class, "admission.yaml"),
                        StandardCharsets.UTF_8),
                admission -> !admission.runtimeClasses().orElse(Map.of()).isEmpty());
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
    void aDeploymentThatNeverGetsReadyScalesDown() {
        App web = App.of("Deployment", "web", 9).withImage(StandInKubelet.BROKEN);
        oracle.reset(ONE_NODE_EACH);
        oracle.divide(ReplicaRule.Division.Even);

        for (int replicas : List.of(9, 2)) {
            oracle.apply(web.withReplicas(replicas).manifest());
            oracle.eventually(side ->
                    assertThat(side.clusters()).flatMap(ControlPlane::pods).hasSize(replicas));
        }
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

    /** The summary cannot tell that a disk admits only one pod on each node. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStatefulSetOnFullMembersScalesDown(boolean isForeseen) {
        App db =
                isForeseen
                        ? App.statefulSet("db", 6).withGpus(1, "")
                        : App.statefulSet("db", 6)
                                .withFields(
                                        "volumes: [{name: disk, awsElasticBlockStore: {volumeID:"
                                                + " vol-1}}],",
                                        "");
        startWith(Collections.nCopies(3, List.of(1, 1)), db);

        rollOut(db.withReplicas(3));

        oracle.check(side -> assertThat(side.pods().fewestReady("db")).isEqualTo(3));
    }

    @Test
    void anUpdateEndsAlthoughAReplicaSetNotesAnEarlierShare() {
        App web = App.of("Deployment", "web", 3);
        startWith(ONE_NODE_EACH, web);
        oracle.clusters()
                .forEach(cluster ->
                        cluster.client()
                                .apps()
                                .replicaSets()
                                .inNamespace("default")
                                .resources()
                                .forEach(replicaSet ->
                                        replicaSet.patch(
                                                PatchContext.of(PatchType.JSON_MERGE),
"""
{"metadata": {"annotations": {"deployment.kubernetes.io/desired-replicas": "2"}}}\
""")));

        oracle.apply(web.withImage("app:2").manifest());

        oracle.eventually(_ -> web.withImage("app:2").assertRolledOut(oracle.federated()));
        assertThat(oracle.clusters().getFirst().pods())
                .as("Kubernetes by itself stalls")
                .map(PodLedger::imageOf)
                .containsOnly("app:0");
    }

    @Test
    void aVictimDoesNotWaitForItsOtherReplicas() {
        startWith(
                List.of(List.of(1), List.of(1), List.of(0)),
                App.of("Deployment", "low", 2).withGpus(1, ""));
        oracle.drain("alpha-0");

        rollOut(App.of("Deployment", "high", 1).withGpus(1, "urgent"));
    }

    @Test
    void aHighPriorityPreemptsWhenAllGpusAreBusy() {
        startWith(
                List.of(List.of(0), List.of(0), List.of(2, 2)),
                App.deployment("low", 4, "1", "0").withGpus(1, ""));

        rollOut(App.deployment("high", 1, "1", "0").withGpus(2, "urgent"));

        oracle.eventually(side -> assertThat(side.pods().ready("low")).isEqualTo(2));
    }

    @RepeatedTest(3)
    void anUpdateThatMayStopNoPodUsesTheRoomOfAnotherMember() {
        oracle.reset(List.of(List.of(2), List.of(1), List.of(0)));
        oracle.prefer("alpha", "beta");
        App web = App.deployment("web", 2, "25%", "25%").withGpus(1, "");
        rollOut(web);
        oracle.startRound();

        rollOut(web.withImage("app:2"));

        oracle.check(side -> assertThat(side.pods().fewestReady("web")).isEqualTo(2));
        assertThat(oracle.decisions(web)).as("one move, and the return").isLessThan(4);
    }

    @Test
    void nothingIsEvictedInAMemberThatLacksThePriorityClass() {
        oracle.addPriorityClass("rare");
        oracle.member("alpha")
                .client()
                .scheduling()
                .v1()
                .priorityClasses()
                .withName("rare")
                .delete();
        startWith(
                List.of(List.of(1), List.of(0), List.of(0)),
                App.of("Deployment", "low", 1).withGpus(1, ""));
        App high = App.of("Deployment", "high", 1).withGpus(1, "rare");

        oracle.apply(high.manifest());
        oracle.awaitStandstill();

        assertThat(oracle.federated().pods().stopped("low")).isEmpty();
        assertThat(oracle.placementOf(high).status().refusals()).containsEntry("pod-class", 1);
    }

    @Test
    void nothingIsEvictedForAPodThatIsLargerThanEveryNode() {
        startWith(
                List.of(List.of(1, 1), List.of(0), List.of(0)),
                App.of("Deployment", "low", 2).withGpus(1, ""));

        oracle.apply(App.of("Deployment", "high", 1).withGpus(2, "urgent").manifest());
        oracle.awaitStandstill();

        oracle.check(side -> assertThat(side.pods().stopped("low")).isEmpty());
    }

    @Test
    void theVictimReturnsIfThePreemptorDoesNotStart() {
        App low = App.of("Deployment", "low", 1).withGpus(1, "");
        startWith(List.of(List.of(1), List.of(0), List.of(0)), low);

        oracle.apply(
                App.of("Deployment", "high", 1)
                        .withGpus(1, "urgent")
                        .withHostTerm("podAffinity", "absent")
                        .manifest());
        oracle.awaitStandstill();
        oracle.eventually(low::assertRolledOut);
        oracle.awaitStandstill();

        oracle.check(side -> assertThat(side.pods().stopped("low")).hasSizeLessThan(2));
    }

    @Test
    void oneReplicaForEachHostSpreadsAtOnce() {
        oracle.reset(List.of(List.of(0), List.of(0, 0), List.of(0)));
        oracle.prefer("alpha", "beta", "gamma");
        App web = App.of("Deployment", "web", 4).avoiding("web");

        rollOut(web);

        assertThat(oracle.decisions(web)).isOne();
    }

    @Test
    void theDefaultsOfALimitRangeCount() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha", "beta");
        oracle.defaultMemory("13Gi");
        App plain = App.of("Deployment", "plain", 2);

        rollOut(plain);

        assertThat(oracle.decisions(plain)).isOne();
    }

    /** One cluster has no gangs, and may deadlock. */
    @Test
    void twoGangsThatExcludeEachOtherRunInTurn() {
        oracle.reset(List.of(List.of(0), List.of(0), List.of(0, 0)));
        oracle.divide(ReplicaRule.Division.Even);
        PodLedger pods = oracle.federated().pods();
        List.of("one", "two")
                .forEach(name ->
                        oracle.apply(App.of("Job", name, 2).avoiding("one, two").manifest()));

        oracle.eventually(_ -> assertThat(pods.ready("one")).isEqualTo(2));
        assertThat(oracle.member("gamma").pods()).hasSize(2);
        oracle.finish("one");
        oracle.eventually(_ -> assertThat(pods.ready("two")).isEqualTo(2));
    }

    @Test
    void thePodsOfADrainedNodeMoveAtOnceAndReturnWithIt() {
        oracle.reset(List.of(List.of(0), List.of(2), List.of(0, 2)));
        oracle.prefer("gamma", "beta");
        App web = App.of("Deployment", "web", 2).withGpus(1, "");
        rollOut(web);

        Stopwatch outage = Stopwatch.createStarted();
        oracle.drain("gamma-1");
        oracle.eventually(_ -> assertThat(oracle.member("beta").pods()).hasSize(2));
        assertThat(outage.elapsed()).isLessThan(Duration.ofSeconds(15));
        oracle.eventually(web::assertRolledOut);

        oracle.uncordon("gamma-1");
        oracle.eventually(_ -> assertThat(oracle.member("beta").pods()).isEmpty());
    }

    @Test
    void theRunOfACronJobThatMovesFinishesBeforeTheNextStarts() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("gamma");
        oracle.apply(App.of("CronJob", "backup", 1).manifest());
        oracle.eventually(side -> assertThat(side.pods().ready("backup")).isOne());
        oracle.startRound();

        oracle.prefer("alpha");
        oracle.eventually(_ -> assertThat(suspensions("gamma")).containsExactly(true));
        oracle.awaitStandstill();
        assertThat(suspensions("alpha")).isEmpty();
        oracle.check(side -> assertThat(side.pods().stopped("backup")).isEmpty());

        oracle.prefer("gamma");
        oracle.eventually(_ -> assertThat(suspensions("gamma")).containsExactly(false));
        oracle.prefer("alpha");
        oracle.eventually(_ -> assertThat(suspensions("gamma")).containsExactly(true));
        oracle.finish("backup");
        oracle.eventually(_ -> assertThat(suspensions("alpha")).containsExactly(false));
        oracle.eventually(_ -> assertThat(suspensions("gamma")).isEmpty());
    }

    @Test
    void aBarePodMovesIfItIsRefused() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha", "beta");
        oracle.member("alpha").labelNamespace("admission: webhook");
        oracle.apply(App.of("Pod", "debug", 1).withFields("hostPID: true,", "").manifest());
        oracle.eventually(side -> assertThat(side.pods().ready("debug")).isOne());
    }

    @Test
    void theRunOfACronJobMovesIfItsPodIsRefused() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha", "beta");
        oracle.member("alpha").labelNamespace("admission: policy");
        int minute = Instant.now().plusSeconds(65).atZone(ZoneOffset.UTC).getMinute();
        oracle.apply(
                App.of("CronJob", "hourly", 2)
                        .withFields("hostPID: true,", "")
                        .manifest()
                        .replace("* * * * *", minute + " * * * *"));

        oracle.eventually(side -> assertThat(side.pods().ready("hourly")).isEqualTo(2));
        assertThat(suspensions("alpha")).isEmpty();
    }

    @Test
    void theNextRunReplacesARefusedOneThatCannotMove() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha", "beta");
        oracle.member("alpha").labelNamespace("admission: policy");
        oracle.apply(
                App.of("CronJob", "tick", 1)
                        .withFields("hostPID: true,", "")
                        .manifest()
                        .replace("Forbid", "Replace, startingDeadlineSeconds: 50"));

        oracle.eventually(_ -> assertThat(suspensions("alpha")).containsExactly(true));
        oracle.eventually(_ -> assertThat(oracle.member("beta").runningPods("tick")).hasSize(1));
        oracle.eventually(_ -> assertThat(suspensions("alpha")).isEmpty());
    }

    @Test
    void aCronJobThatReturnsRepeatsNoRun() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha");
        oracle.apply(App.of("CronJob", "tick", 1).manifest().replace("Forbid", "Allow"));
        oracle.eventually(side -> assertThat(side.pods().ready("tick")).isOne());
        oracle.prefer("beta");
        oracle.eventually(_ -> assertThat(oracle.member("beta").pods()).hasSize(1));
        oracle.awaitStandstill();

        oracle.prefer("alpha");
        oracle.eventually(_ -> assertThat(suspensions("alpha")).containsExactly(false));
        oracle.awaitStandstill();
        assertThat(oracle.federated().clusters())
                .flatMap(ControlPlane::pods)
                .map(pod -> pod.getMetadata().getLabels().get("job-name"))
                .hasSizeGreaterThan(1)
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"CronJob, * * * * *, 0 0 29 2 *", "Job, backoffLimit: 99, suspend: true"})
    void anIdleWorkloadHoldsNoGpu(String kind, String busy, String idle) {
        oracle.reset(List.of(List.of(1), List.of(0), List.of(0)));
        oracle.divide(ReplicaRule.Division.Even);
        App later = App.of(kind, "later", 1).withGpus(1, "");
        oracle.apply(later.manifest().replace(busy, idle));

        rollOut(App.of("Deployment", "web", 1).withGpus(1, ""));

        assertThat(oracle.placementOf(later).members()).hasSize(1);
    }

    @Test
    void claimsGoWhereTheirSelectorsFindFreeDevices() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha", "beta", "gamma");

        App first = App.of("Deployment", "first", 3).withFields(LARGE_DEVICE, "");
        App second = App.of("Deployment", "second", 2).withFields(LARGE_DEVICE, "");

        rollOut(first);
        oracle.apply(second.manifest());
        oracle.eventually(side -> assertThat(side.pods().ready("second")).isOne());
        assertThat(oracle.decisions(first)).isOne();
        assertThat(oracle.placementOf(second).members()).hasToString("[gamma]");

        rollOut(first.withReplicas(2));
        oracle.eventually(second::assertRolledOut);
    }

    @Test
    void podsStayWhileTheirDeviceDriverRestarts() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("beta", "gamma");
        App web = App.of("Deployment", "web", 2).withFields(LARGE_DEVICE, "");
        rollOut(web);
        oracle.startRound();

        oracle.member("beta")
                .client()
                .raw("/apis/resource.k8s.io/v1/resourceslices/beta", "DELETE", Map.of());
        try {
            oracle.eventually(_ ->
                    assertThat(oracle.control().members())
                            .anyMatch(member ->
                                    member.status().devices().orElseThrow().drivers().isEmpty()));
            oracle.awaitStandstill();
        } finally {
            oracle.addDevices("beta", "80Gi");
        }

        assertThat(oracle.decisions(web)).isOne();
        assertThat(oracle.federated().pods().stopped("web")).isEmpty();
    }

    @Test
    void aMissingClaimTemplateIsNamed() {
        oracle.reset(ONE_NODE_EACH);
        oracle.prefer("alpha");
        App web =
                App.of("Deployment", "web", 1)
                        .withFields(
                                "resourceClaims: [{name: gpu, resourceClaimTemplateName:"
                                        + " mistyped}],",
                                "");
        oracle.apply(web.manifest());
        oracle.eventually(_ ->
                assertThat(oracle.describePlacements())
                        .contains("mistyped, which the federation does not have"));
    }

    @Test
    void aJobSetRunsOnceWhereAllItsPartsFit() throws IOException {
        oracle.reset(List.of(List.of(3, 1), List.of(2, 2), List.of(4)));
        oracle.prefer("alpha", "beta");
        String path = applyJobSet("train");
        var beta = oracle.member("beta").client();
        oracle.eventually(_ -> assertThat(beta.raw(path)).isNotNull());
        oracle.awaitStandstill();
        oracle.prefer("gamma", "beta");
        oracle.awaitStandstill();

        beta.raw(
                path + "/status",
                "PUT",
                Document.parse(beta.raw(path))
                        .edit(root ->
                                root.withArray("/status/conditions")
                                        .addObject()
                                        .put("type", "Completed")
                                        .put("status", "True"))
                        .toJson());

        rollOut(App.of("Deployment", "web", 8).withGpus(1, ""));
        assertThat(List.of(beta, oracle.federated().api()))
                .allSatisfy(api -> assertThat(api.raw(path)).contains("Completed"));
        assertThat(oracle.member("gamma").client().raw(path)).isNull();
    }

    @Test
    void aJobSetThatItsTtlDeletesInTheMemberDoesNotRunAgain() throws IOException {
        oracle.reset(List.of(List.of(4), List.of(4), List.of(0)));
        oracle.prefer("alpha", "beta");
        String path = applyJobSet("brief");
        ControlPlane alpha = oracle.member("alpha");
        oracle.eventually(_ -> assertThat(alpha.client().raw(path)).isNotNull());
        alpha.apply(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: brief, namespace: default, labels: {app: brief}, ownerReferences: [
                  {apiVersion: jobset.x-k8s.io/v1alpha2, kind: JobSet, name: brief, uid: %s, controller: true}]}
                spec: {containers: [{name: main, image: app}]}
                """
                        .formatted(Document.parse(alpha.client().raw(path)).uid()));
        oracle.eventually(
                _ -> assertThat(oracle.federated().api().raw(path)).contains("started alpha"));

        alpha.client().raw(path, "DELETE", Map.of());
        alpha.client().pods().inNamespace("default").delete();

        oracle.eventually(
                _ -> assertThat(oracle.federated().api().raw(path)).contains("finished alpha"));
        oracle.awaitStandstill();
        assertThat(oracle.federated().clusters())
                .allMatch(member -> member.client().raw(path) == null);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noPodOfRandomWorkloadsWaitsWhileANodeCouldTakeIt(long seed) throws IOException {
        play("capacity", seed, new CapacityHistory(oracle, seed)::play);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomUpdatesEndAndKeepEnoughPodsReady(long seed) throws IOException {
        play("update", seed, new UpdateHistory(oracle, seed)::play);
    }

    static Seeds seeds() {
        return Seeds.of(10, Duration.ZERO);
    }

    private static void play(String kind, long seed, Runnable history) throws IOException {
        var results =
                new TsvFile(
                        Path.of("..")
                                .resolve(
                                        System.getProperty(
                                                "portolan.results", directory + "/results.tsv")),
                        "history\tseed\toutcome\tcommit");
        List<String> passed = List.of(kind, Long.toString(seed), "ok");
        Assumptions.assumeFalse(
                results.rows().stream().anyMatch(row -> row.subList(0, 3).equals(passed)),
                "it has passed before");
        String outcome = "BROKEN";
        try {
            history.run();
            outcome = "ok";
        } finally {
            results.append(List.of(kind, seed, outcome, commit));
        }
    }

    /** Applies a JobSet with two pods of two GPUs each, and returns its path. */
    private static String applyJobSet(String name) throws IOException {
        oracle.control()
                .apply(
                        Namespace.NONE,
                        Files.readString(ShippedInterpretersTest.FILE)
                                + """
                                ---
                                apiVersion: apiextensions.k8s.io/v1
                                kind: CustomResourceDefinition
                                metadata: {name: jobsets.jobset.x-k8s.io}
                                spec: {group: jobset.x-k8s.io, scope: Namespaced, names: {kind: JobSet, plural: jobsets}, versions: [
                                  {name: v1alpha2, served: true, storage: true, subresources: {status: {}},
                                   schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]}
                                """);
        oracle.control()
                .apply(
                        Namespace.of("default"),
                        """
                        apiVersion: jobset.x-k8s.io/v1alpha2
                        kind: JobSet
                        metadata: {name: %2$s}
                        spec: {replicatedJobs: [%1$s, %1$s]}
                        """
                                .formatted(
                                        "{template: {spec: {template: {spec: {containers:"
                                                + " [{resources: {limits: {example.com/gpu:"
                                                + " 2}}}]}}}}}",
                                        name));
        return "/apis/jobset.x-k8s.io/v1alpha2/namespaces/default/jobsets/" + name;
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

    private static List<Boolean> suspensions(String member) {
        return oracle
                .member(member)
                .client()
                .batch()
                .v1()
                .cronjobs()
                .inAnyNamespace()
                .list()
                .getItems()
                .stream()
                .map(cronJob -> cronJob.getSpec().getSuspend())
                .toList();
    }
}
